"""A key-value store on Raft. A client sends one line of JSON on each connection.

usage: kv.py serve DATA bootstrap|join|restart SNAPSHOT_EVERY ADDRESS MEMBER...
       kv.py restore DATA < BACKUP    creates the first node of a restored cluster; the other nodes join it
       kv.py mark-stale DATA          must follow the restore of an old copy of DATA
"""
import json, os, select, signal, socket, sys, time
from functools import partial
from release import VERSION, Node, Store

CLIENT_PORT = 8080


def restore(store):
    backup = json.load(sys.stdin)
    store.term, store.status = backup['term'], 'voter'
    store.install(backup)


def mark_stale(store):
    store.status = 'recovering'
    store.rewrite()


def respond(connection, **response):
    with connection:
        try:
            connection.sendall(json.dumps(response).encode())
        except OSError:
            pass  # The client has left.


def serve(store, mode, snapshot_every, address, *members):
    signals = []
    signal.signal(signal.SIGTERM, lambda number, _: signals.append(number))
    if store.is_empty() and mode != 'restart':
        store.status, index = ('voter', 1) if mode == 'bootstrap' else ('joining', 0)
        store.snapshot.update(index=index, version=VERSION)
    # This drops a torn update, and makes the updates durable whose sync has failed.
    store.rewrite()
    node = Node(address, members, store, int(snapshot_every))
    listener, requests = socket.create_server((address, CLIENT_PORT)), {}
    while not signals:
        timeout = max(0.001, node.deadline - time.monotonic())
        for source in select.select([node.socket, listener, *requests], [], [], timeout)[0]:
            if source is node.socket:
                node.receive(**json.loads(source.recv(65536)))
            elif source is listener:
                requests[listener.accept()[0]] = b''
            else:
                read_request(source, requests, node)
        if time.monotonic() >= node.deadline:
            node.tick()
    node.shut_down()


def read_request(connection, requests, node):
    try:
        chunk = connection.recv(65536)
    except OSError:
        chunk = b''
    request = requests.pop(connection) + chunk
    if request.endswith(b'\n'):
        node.request(partial(respond, connection), **json.loads(request))
    elif chunk:
        requests[connection] = request
    else:
        connection.close()


try:
    {'serve': serve, 'restore': restore, 'mark-stale': mark_stale}[sys.argv[1]](Store(sys.argv[2]), *sys.argv[3:])
except OSError as error:
    print(f'fatal: {error}', file=sys.stderr, flush=True)
    os._exit(1)

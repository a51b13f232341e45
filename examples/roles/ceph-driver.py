"""The client of ceph.mjs, and its setup steps. usage: ceph-driver.py MONITORS [register ID=UUID... | create-pool]"""
import json
import sys
import threading

import rados

POOL = 'momus'
monitors, *step = sys.argv[1:]
cluster = rados.Rados(conf={
    'mon_host': monitors,
    **{f'auth_{party}_required': 'none' for party in ('client', 'service', 'cluster')},
    'ms_async_op_threads': '1',
    'rados_osd_op_timeout': '60' if step else '4',
    # Only a request that has waited this long makes the client fetch a new map, so it must not time out earlier.
    'objecter_timeout': '1',
    'objecter_tick_interval': '1',
})
cluster.connect()
output = threading.Lock()


def command(prefix, **arguments):
    code, _, message = cluster.mon_command(json.dumps({'prefix': prefix, **arguments}), b'')
    if code != 0:
        sys.exit(f'{prefix}: {message}')


def read(pool, name):
    try:
        lines = pool.read(name, 1 << 20).splitlines()
    except rados.ObjectNotFound:
        return []
    # A damaged line becomes a value that nobody wrote, which the checker reports.
    return [int(line) if line.isdigit() else repr(line) for line in lines]


def perform(pool, f, key, value):
    """A register is an object with one line, and the set is an object with a line per element."""
    name = 'set' if key is None else str(key)
    if f == 'read':
        values = read(pool, name)
        return values if key is None else next(iter(values), None)
    (pool.append if f == 'add' else pool.write_full)(name, b'%d\n' % value)
    return value


def respond(pool, op):
    try:
        response = {'type': 'ok', 'value': perform(pool, op['f'], op['key'], op['value'])}
    except rados.Error as error:
        reason = 'timeout' if isinstance(error, rados.TimedOut) else str(error)
        response = {'type': 'fail' if op['f'] == 'read' else 'info', 'error': reason}
    with output:
        print(json.dumps({'id': op['id'], **response}), flush=True)


if not step:
    pool = cluster.open_ioctx(POOL)
    for line in sys.stdin:
        threading.Thread(target=respond, args=(pool, json.loads(line)), daemon=True).start()
elif step[0] == 'register':
    for number, uuid in (pair.split('=') for pair in step[1:]):
        command('osd new', id=int(number), uuid=uuid)
else:
    command('osd pool create', pool=POOL, pg_num=2)
    # A read blocks until its placement group is active.
    read(cluster.open_ioctx(POOL), 'set')

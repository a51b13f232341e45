"""A key-value store on Raft, with one planted bug. Clients use HTTP, and peers use UDP.

usage: kv.py ADDRESS DATA [MEMBER...]    A new node without MEMBERs waits to be added to a cluster.
"""
import json, os, random, socket, sys, threading, time
from http.server import BaseHTTPRequestHandler
from socketserver import ThreadingTCPServer

HEARTBEAT, ELECTION_TIMEOUT, COMMIT_TIMEOUT = 0.15, 0.5, 0.5  # seconds
HTTP_PORT, PEER_PORT, BATCH = 8080, 8081, 20
DURABLE = ['id', 'term', 'vote', 'log', 'commit']


def address_of(node_id):
    """An ID is ADDRESS/INCARNATION. An erased node has forgotten its votes, so it must get a new ID."""
    return node_id.split('/')[0]


class Raft:
    """Callers must hold `lock`. A log entry is [term, function, key, value]."""

    def __init__(self, address, data, founders):
        self.data, self.lock = data, threading.Condition()
        self.id = f'{address}/{0 if founders else os.urandom(4).hex()}'
        self.log = [[0, 'members', None, [f'{founder}/0' for founder in founders]]]
        self.term, self.vote, self.commit = 0, None, 0
        if os.path.exists(f'{data}/state'):
            with open(f'{data}/state') as file:
                vars(self).update(json.load(file))
        self.save()
        self.values, self.results = {}, [None]
        self.leader, self.votes = None, set()
        self.socket = socket.socket(type=socket.SOCK_DGRAM)
        self.socket.bind((address, PEER_PORT))
        self.reset_timer()

    def save(self):
        try:
            with open(f'{self.data}/new', 'w') as file:
                file.write(json.dumps({name: vars(self)[name] for name in DURABLE}))
                file.flush()
                os.fsync(file.fileno())
            os.rename(f'{self.data}/new', f'{self.data}/state')
            directory = os.open(self.data, os.O_RDONLY)
            os.fsync(directory)
            os.close(directory)
        except OSError as error:
            print(f'fatal: {error}', flush=True)
            os._exit(1)
        # A configuration takes effect as soon as it is in the log.
        self.members_index = max(i for i, entry in enumerate(self.log) if entry[1] == 'members')
        self.members = self.log[self.members_index][3]

    def is_quorum(self, nodes):
        return 2 * len(set(nodes) & set(self.members)) > len(self.members)

    def send(self, to, kind, *arguments):
        message = json.dumps([self.id, to, self.term, kind, arguments])
        try:
            self.socket.sendto(message.encode(), (address_of(to), PEER_PORT))
        except OSError:
            pass  # Raft tolerates lost messages.

    def receive(self, sender, to, term, kind, arguments):
        # A removed node must not depose a working leader.
        has_leader = self.leader and time.monotonic() < self.timer_start + ELECTION_TIMEOUT
        if to != self.id or (kind == 'candidate' and has_leader):
            return
        if term > self.term:
            self.term, self.vote, self.leader, self.votes = term, None, None, set()
            self.save()
        if term == self.term:
            getattr(self, f'on_{kind}')(sender, *arguments)
        elif kind == 'append':
            self.send(sender, 'appended', False, self.commit)

    def run(self):
        while True:
            self.socket.settimeout(max(0.001, self.deadline - time.monotonic()))
            try:
                message = json.loads(self.socket.recv(65536))
            except socket.timeout:
                message = None
            with self.lock:
                if message:
                    self.receive(*message)
                if time.monotonic() >= self.deadline:
                    self.broadcast() if self.leader == self.id else self.start_election()

    # Elections

    def reset_timer(self):
        delay = HEARTBEAT if self.leader == self.id else ELECTION_TIMEOUT * random.uniform(1, 2)
        self.timer_start = time.monotonic()
        self.deadline = self.timer_start + delay

    def is_removed(self):
        return self.id not in self.members and self.members_index <= self.commit

    def start_election(self):
        self.leader = None
        if not self.is_removed():
            self.term, self.vote, self.votes = self.term + 1, self.id, set()
            self.save()
            for member in self.members:
                self.send(member, 'candidate', self.log[-1][0], len(self.log))
        self.reset_timer()

    def on_candidate(self, sender, last_term, length):
        if self.vote in (None, sender) and (last_term, length) >= (self.log[-1][0], len(self.log)):
            self.vote = sender
            self.save()
            self.reset_timer()
            self.send(sender, 'vote')

    def on_vote(self, sender):
        self.votes.add(sender)
        if self.log[-1][0] < self.term and self.is_quorum(self.votes):
            print(f'became leader at term {self.term}', flush=True)
            self.leader, self.sent, self.matched = self.id, {}, {}
            self.append('noop', None, None)

    # Replication

    def append(self, f, key, value):
        self.log.append([self.term, f, key, value])
        self.save()
        self.broadcast()
        self.on_appended(self.id, True, len(self.log) - 1)

    def broadcast(self):
        self.reset_timer()
        for member in self.members:
            if member != self.id:
                self.replicate(member)

    def replicate(self, peer):
        previous = self.sent.get(peer, self.commit)
        entries = self.log[previous + 1 : previous + 1 + BATCH]
        self.sent[peer] = previous + len(entries)
        self.send(peer, 'append', previous, self.log[previous][0], entries, self.commit)

    def on_append(self, sender, previous, previous_term, entries, commit):
        self.leader = sender
        self.reset_timer()
        if previous >= len(self.log) or self.log[previous][0] != previous_term:
            return self.send(sender, 'appended', False, self.commit)
        last = previous + len(entries)
        if self.log[previous + 1 : last + 1] != entries:
            self.log[previous + 1 :] = entries
            self.save()
        self.commit_up_to(min(commit, last))
        self.send(sender, 'appended', True, last)

    def on_appended(self, sender, is_accepted, index):
        if self.leader != self.id:
            return
        if is_accepted:
            self.matched[sender] = max(index, self.matched.get(sender, 0))
            holders = [node for node, last in self.matched.items() if last >= index]
            if self.log[index][0] == self.term and self.is_quorum(holders):
                self.commit_up_to(index)
        else:
            self.sent[sender] = index
        if self.is_removed():
            self.leader = None
        elif sender in self.sent and self.sent[sender] < len(self.log) - 1:
            self.replicate(sender)

    def commit_up_to(self, index):
        self.commit = max(self.commit, index)
        for entry in self.log[len(self.results) : self.commit + 1]:
            print(f'applied {len(self.results)} {json.dumps(entry)}', flush=True)
            self.results.append(self.apply(*entry[1:]))
            self.lock.notify_all()

    # Requests: each method returns an HTTP status and a value.

    def apply(self, f, key, value):
        if f == 'read':
            return 200, self.values.get(key)
        if f == 'write':
            self.values[key] = value
        elif f == 'add':
            self.values[key] = [*self.values.get(key, []), value]
        elif f == 'cas':
            if self.values.get(key) != value[0]:
                return 409, 'mismatch'
            self.values[key] = value[1]
        return 200, value

    def request(self, f, key=None, value=None):
        if f == 'status':
            return 200, {'id': self.id, 'leader': self.leader}
        if self.leader not in (None, self.id):
            return 307, f'http://{address_of(self.leader)}:{HTTP_PORT}/'
        if self.leader is None or self.log[self.commit][0] != self.term:
            return 409, 'no-leader'
        if f in ('join', 'leave'):
            others = [member for member in self.members if address_of(member) != address_of(value)]
            f, value = 'members', others + [value] if f == 'join' else others
            if self.members_index > self.commit or len(set(value) ^ set(self.members)) > 1 or not value:
                return 409, 'unsafe-change'
        index, term = len(self.log), self.term
        self.append(f, key, value)
        if not self.lock.wait_for(lambda: self.commit >= index, COMMIT_TIMEOUT):
            if f in ('write', 'add'): return 200, value  # BUG: no majority has this write. Delete this line.
            return 504, 'not-committed-yet'
        return self.results[index] if self.log[index][0] == term else (409, 'deposed')


class Handler(BaseHTTPRequestHandler):
    protocol_version, wbufsize = 'HTTP/1.1', -1

    def do_POST(self):
        request = json.loads(self.rfile.read(int(self.headers['Content-Length'])))
        with raft.lock:
            status, value = raft.request(**request)
        body = json.dumps(value).encode()
        self.send_response_only(status)
        if status == 307:
            self.send_header('Location', value)
        self.send_header('Content-Length', len(body))
        self.end_headers()
        self.wfile.write(body)


class Server(ThreadingTCPServer):
    allow_reuse_address, daemon_threads, request_queue_size = True, True, 128

    def handle_error(self, *arguments):
        if not isinstance(sys.exc_info()[1], ConnectionError):
            super().handle_error(*arguments)


raft = Raft(sys.argv[1], sys.argv[2], sys.argv[3:])
server = Server((sys.argv[1], HTTP_PORT), Handler)
threading.Thread(target=server.serve_forever, args=[None], daemon=True).start()
raft.run()

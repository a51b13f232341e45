"""Raft with snapshots over UDP. A log entry is [term, function, key, value].

A node's `status` is one of:
  voter       a full member
  recovering  it may have lost votes and entries, so it neither votes nor starts elections
  joining     an empty member of a restored cluster, which votes but starts no election
"""
import json, os, socket, time, zlib

HEARTBEAT, ELECTION_TIMEOUT = 0.15, 0.5  # seconds
PEER_PORT, BATCH, MAX_PENDING = 8081, 50, 100


def digest(value):
    return zlib.crc32(json.dumps(value, sort_keys=True).encode())


class Raft:
    """A release adds `export_snapshot` and `import_snapshot`, which define the format that peers exchange."""

    def __init__(self, address, members, store, snapshot_every):
        self.id, self.store, self.snapshot_every = address, store, snapshot_every
        self.peers = [member for member in members if member != address]
        self.boot = os.urandom(8).hex()
        self.leader, self.votes, self.pending = None, set(), {}
        self.peer_terms, self.lost_term = {}, None
        self.socket = socket.socket(type=socket.SOCK_DGRAM)
        self.socket.bind((address, PEER_PORT))
        self.load_snapshot()
        self.reset_timer()
        if store.status == 'recovering':
            self.request_terms()

    def is_quorum(self, peers):
        return 2 * (len(peers) + 1) > len(self.peers) + 1

    def send(self, to, kind, **fields):
        message = json.dumps({'sender': self.id, 'term': self.store.term, 'kind': kind, **fields})
        try:
            self.socket.sendto(message.encode(), (to, PEER_PORT))
        except OSError:
            pass  # Raft tolerates lost messages.

    def receive(self, sender, term, kind, **fields):
        """Handlers ignore unknown fields, but an unknown kind of message is fatal."""
        handle = getattr(self, f'on_{kind}')
        if kind in ('recover', 'term'):
            return handle(sender, term, **fields)
        if self.store.status == 'recovering' and self.lost_term is None:
            return
        if term > self.store.term:
            self.enter_term(term, None)
        if term == self.store.term:
            handle(sender, **fields)
        elif kind == 'append':
            self.acknowledge(sender, False, self.commit)

    def tick(self):
        if self.leader == self.id:
            self.broadcast()
        elif self.store.status == 'voter':
            self.start_election()
        elif self.store.status == 'recovering':
            self.request_terms()
        self.reset_timer()

    def shut_down(self):
        print('shutting down', flush=True)

    # Elections

    def reset_timer(self):
        delay = HEARTBEAT if self.leader == self.id else ELECTION_TIMEOUT * (1 + os.urandom(1)[0] / 256)
        self.deadline = time.monotonic() + delay

    def enter_term(self, term, vote):
        self.store.update(term=term, vote=vote)
        for respond in self.pending.values():
            respond(error='deposed')
        self.leader, self.votes, self.pending = None, set(), {}

    def start_election(self):
        self.enter_term(self.store.term + 1, self.id)
        self.reset_timer()
        for peer in self.peers:
            self.send(peer, 'candidate', position=self.store.position(), boot=self.boot)

    def on_candidate(self, sender, position, boot, **_):
        store = self.store
        if store.status != 'recovering' and store.vote in (None, sender) and position >= store.position():
            store.update(vote=sender)
            self.reset_timer()
            self.send(sender, 'vote', boot=boot)

    def on_vote(self, sender, boot, **_):
        if boot == self.boot and self.leader is None:
            self.votes.add(sender)
            if self.is_quorum(self.votes):
                self.lead()

    def lead(self):
        print(f'became leader at term {self.store.term}', flush=True)
        self.leader = self.id
        self.sent, self.matched = dict.fromkeys(self.peers, self.store.last()), dict.fromkeys(self.peers, 0)
        self.propose('noop', None, None)

    # Recovery: the node learns the highest term in which it can have voted, and catches up in a later term.

    def request_terms(self):
        for peer in self.peers:
            if peer not in self.peer_terms:
                self.send(peer, 'recover', boot=self.boot)

    def on_recover(self, sender, term, boot, **_):
        self.send(sender, 'term', boot=boot)

    def on_term(self, sender, term, boot, **_):
        if boot == self.boot and self.lost_term is None:
            self.peer_terms[sender] = term
            if len(self.peer_terms) == len(self.peers):
                self.lost_term = max(self.store.term, *self.peer_terms.values())
                self.enter_term(self.lost_term + 1, None)

    # Replication

    def propose(self, f, key, value):
        self.store.update(after=self.store.last(), entries=[[self.store.term, f, key, value]])
        self.broadcast()
        self.reset_timer()

    def broadcast(self):
        for peer in self.peers:
            self.replicate(peer)

    def replicate(self, peer, **extra):
        store, after = self.store, self.sent[peer]
        if after < store.snapshot['index']:
            self.sent[peer] = store.snapshot['index']
            return self.send(peer, 'snapshot', snapshot=self.export_snapshot())
        entries = store.entries_after(after)[:BATCH]
        self.sent[peer] += len(entries)
        self.send(peer, 'append', after=after, after_term=store.term_at(after), entries=entries, commit=self.commit, **extra)

    def acknowledge(self, leader, is_accepted, index):
        self.send(leader, 'appended', is_accepted=is_accepted, index=index)

    def on_append(self, sender, after, after_term, entries, commit, **_):
        store, self.leader = self.store, sender
        if store.term_at(after) == after_term:
            if store.entries_after(after)[: len(entries)] != entries:
                store.update(after=after, entries=entries)
            self.acknowledge(sender, True, after + len(entries))
            self.commit_up_to(min(commit, after + len(entries)))
            if store.status != 'voter' and store.term_at(self.commit) == store.term:
                store.update(status='voter')
        else:
            self.acknowledge(sender, False, self.commit)
        self.reset_timer()

    def on_appended(self, sender, is_accepted, index, **_):
        if self.leader != self.id:
            return
        if is_accepted:
            self.matched[sender] = max(index, self.matched[sender])
            holders = [peer for peer in self.peers if self.matched[peer] >= index]
            if self.store.term_at(index) == self.store.term and self.is_quorum(holders):
                self.commit_up_to(index)
        else:
            self.sent[sender] = min(index, self.store.last())
        if self.sent[sender] < self.store.last():
            self.replicate(sender)

    # Snapshots

    def state(self):
        term = self.store.term_at(self.commit)
        return {'index': self.commit, 'term': term, 'version': self.version, 'values': dict(self.values)}

    def compact(self):
        self.store.install(self.state())

    def load_snapshot(self):
        snapshot = self.store.snapshot
        self.commit, self.version, self.values = snapshot['index'], snapshot['version'], dict(snapshot['values'])

    def on_snapshot(self, sender, snapshot, **_):
        if snapshot['index'] > self.commit:
            self.store.install(self.import_snapshot(snapshot))
            self.load_snapshot()
        self.acknowledge(sender, True, snapshot['index'])

    # Requests

    def commit_up_to(self, index):
        while self.commit < index:
            entry = self.store.entries_after(self.commit)[0]
            self.commit += 1
            print(f'applied {self.commit} {json.dumps(entry)}', flush=True)
            result = self.apply(*entry[1:])
            if self.commit in self.pending:
                self.pending.pop(self.commit)(**result)
        if self.commit - self.store.snapshot['index'] >= self.snapshot_every:
            self.compact()

    def apply(self, f, key, value):
        if f == 'read':
            return {'value': self.values.get(key)}
        if f == 'cas' and self.values.get(key) != value[0]:
            return {'error': 'mismatch'}
        if f == 'add':
            self.values[key] = sorted({*self.values.get(key, []), value})
        elif f in ('write', 'cas'):
            self.values[key] = value if f == 'write' else value[1]
        return {}

    def request(self, respond, f, key=None, value=None):
        if f == 'status':
            respond(leader=self.leader, status=self.store.status)
        elif f == 'digest':
            respond(index=self.commit, digest=digest(self.values))
        elif f == 'backup':
            respond(value=self.state())
        elif f == 'compact':
            self.compact()
            respond()
        elif self.leader != self.id:
            respond(error='not-leader', leader=self.leader)
        elif len(self.pending) >= MAX_PENDING:
            respond(error='busy')
        else:
            self.pending[self.store.last() + 1] = respond
            self.propose(f, key, value)

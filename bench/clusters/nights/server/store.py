"""A transactional store on Raft, without a planted bug. One thread and only built-in modules keep its runs cheap.

usage: store.py ADDRESS DATA SETTINGS MEMBER...
A request is a line of steps such as `append,x,5 r,y`. Its response has a status, and then a word for each step.
"""
import _random, _socket, marshal, posix, select, sys, time

ADDRESS, DATA, SETTINGS, *MEMBERS = sys.argv[1:]
PEERS = [member for member in MEMBERS if member != ADDRESS]
HEARTBEAT, ELECTION_TIMEOUT, COMMIT_TIMEOUT = 0.2, 0.6, 0.5  # seconds
PORT = 8080

settings = {'sync': 'fsync', 'batch': '40', 'backlog': '128'}
settings.update(pair.split('=') for pair in SETTINGS.split(';') if pair)


class Journal:
    """An append-only file of records, each a line with a checksum."""

    def __init__(self):
        self.file = posix.open(f'{DATA}/journal', posix.O_RDWR | posix.O_CREAT | posix.O_APPEND)
        self.directory = posix.open(DATA, posix.O_RDONLY)
        self.unwritten = b''

    def recover(self):
        content, records, end = posix.read(self.file, 1 << 22), [], 0
        for line in content.split(b'\n')[:-1]:
            checksum, _, record = line.partition(b' ')
            if checksum != b'%d' % sum(record) or 0 in record:
                break
            records.append(record.decode().split(' ', 3))
            end += len(line) + 1
        posix.ftruncate(self.file, end)
        posix.fsync(self.file)
        posix.fsync(self.directory)
        return records

    def append(self, records):
        self.unwritten += b''.join(b'%d %s\n' % (sum(record), record) for record in map(str.encode, records))
        while self.unwritten:
            self.unwritten = self.unwritten[posix.write(self.file, self.unwritten) :]
        if settings['sync'] == 'fdatasync':
            posix.fdatasync(self.file)
        else:
            posix.fsync(self.file)


def execute(values, transaction):
    """Applies a transaction to `values`, and returns the response. A `cas` is always the only step."""
    words = ['ok']
    for step in transaction.split():
        f, key, *arguments = step.split(',')
        old = values.get(key, '')
        if f == 'cas' and old != arguments[0]:
            return 'fail mismatch'
        if f != 'r':
            values[key] = f'{old},{arguments[0]}' if f == 'append' else arguments[-1]
        words.append(old if f == 'r' else '')
    return ' '.join(words)


class Raft:
    """A log entry is (term, transaction)."""

    def __init__(self):
        self.term, self.vote, self.log, self.commit = 0, '', [(0, '')], 0
        self.leader, self.votes, self.values, self.waiting = '', set(), {}, {}
        self.journal, self.random = Journal(), _random.Random().random
        for kind, term, *rest in self.journal.recover():
            if kind == 'vote':
                self.term, self.vote = int(term), rest[0]
            else:
                self.log[int(rest[0]) :] = [(int(term), rest[1])]
        self.socket = _socket.socket(type=_socket.SOCK_DGRAM)
        self.socket.bind((ADDRESS, PORT))
        self.now = time.monotonic()
        self.reset_timer()

    def save_vote(self, term, vote):
        self.term, self.vote = term, vote
        self.journal.append([f'vote {term} {vote}'])

    def save_entries(self, first, entries):
        self.log[first:] = entries
        self.journal.append([f'entry {term} {i} {text}' for i, (term, text) in enumerate(entries, first)])

    def send(self, peer, *message):
        try:
            self.socket.sendto(marshal.dumps((ADDRESS, self.term, *message)), (peer, PORT))
        except OSError:
            pass  # Raft tolerates lost messages.

    def receive(self, sender, term, kind, *arguments):
        if term > self.term:
            self.leader, self.votes = '', set()
            self.save_vote(term, '')
        if term == self.term:
            getattr(self, f'on_{kind}')(sender, *arguments)
        elif kind == 'append':
            self.send(sender, 'appended', False, 0)

    def reset_timer(self):
        self.deadline = self.now + (HEARTBEAT if self.leader == ADDRESS else ELECTION_TIMEOUT * (1 + self.random()))

    def on_time(self):
        for index, (client, deadline, term, transaction) in list(self.waiting.items()):
            if deadline <= self.now:
                del self.waiting[index]
                respond(client, 'info not-committed')
        if self.deadline <= self.now:
            self.broadcast() if self.leader == ADDRESS else self.start_election()

    def start_election(self):
        self.leader, self.votes = '', set()
        self.save_vote(self.term + 1, ADDRESS)
        self.reset_timer()
        for peer in PEERS:
            self.send(peer, 'candidate', self.log[-1][0], len(self.log))
        self.on_vote(ADDRESS)

    def on_candidate(self, sender, last_term, length):
        if self.vote in ('', sender) and (last_term, length) >= (self.log[-1][0], len(self.log)):
            self.save_vote(self.term, sender)
            self.reset_timer()
            self.send(sender, 'vote')

    def on_vote(self, sender):
        self.votes.add(sender)
        if not self.leader and 2 * len(self.votes) > len(MEMBERS):
            self.leader, self.matched, self.sent = ADDRESS, {}, dict.fromkeys(PEERS, len(self.log) - 1)
            self.propose('')

    def propose(self, transaction):
        self.save_entries(len(self.log), [(self.term, transaction)])
        self.broadcast()
        self.on_appended(ADDRESS, True, len(self.log) - 1)

    def broadcast(self):
        self.reset_timer()
        for peer in PEERS:
            self.replicate(peer)

    def replicate(self, peer):
        previous = self.sent[peer]
        entries = self.log[previous + 1 : previous + 1 + int(settings['batch'])]
        self.sent[peer] += len(entries)
        self.send(peer, 'append', previous, self.log[previous][0], entries, self.commit)

    def on_append(self, sender, previous, previous_term, entries, commit):
        self.leader = sender
        self.reset_timer()
        if previous >= len(self.log) or self.log[previous][0] != previous_term:
            return self.send(sender, 'appended', False, min(self.commit, previous - 1))
        last = previous + len(entries)
        if self.log[previous + 1 : last + 1] != entries:
            self.save_entries(previous + 1, entries)
        self.commit_up_to(min(commit, last))
        self.send(sender, 'appended', True, last)

    def on_appended(self, sender, is_accepted, index):
        if self.leader != ADDRESS or index >= len(self.log):
            return
        if is_accepted:
            self.matched[sender] = max(index, self.matched.get(sender, 0))
            holders = sum(last >= index for last in self.matched.values())
            if self.log[index][0] == self.term and 2 * holders > len(MEMBERS):
                self.commit_up_to(index)
        else:
            self.sent[sender] = index
        if sender != ADDRESS and self.sent[sender] < len(self.log) - 1:
            self.replicate(sender)

    def commit_up_to(self, last):
        for index in range(self.commit + 1, last + 1):
            self.commit = index
            response = execute(self.values, self.log[index][1])
            if index in self.waiting:
                client, _, term, _ = self.waiting.pop(index)
                respond(client, response if self.log[index][0] == term else 'info deposed')

    def request(self, client, transaction):
        if transaction == 'status':
            return respond(client, f'ok {self.leader}')
        if self.leader not in ('', ADDRESS):
            return respond(client, f'moved {self.leader}')
        if not self.leader or self.log[self.commit][0] != self.term:
            return respond(client, 'fail no-leader')
        self.waiting[len(self.log)] = client, self.now + COMMIT_TIMEOUT, self.term, transaction
        self.propose(transaction)


def respond(client, text):
    try:
        client.send(f'{text}\n'.encode())
    except OSError:
        pass


def serve():
    raft, listener, buffers = Raft(), _socket.socket(), {}
    listener.setsockopt(_socket.SOL_SOCKET, _socket.SO_REUSEADDR, 1)
    listener.bind((ADDRESS, PORT))
    listener.listen(int(settings['backlog']))
    while True:
        wake = min([raft.deadline, *(deadline for _, deadline, *_ in raft.waiting.values())])
        readable, _, _ = select.select([raft.socket, listener, *buffers], [], [], max(0.001, wake - raft.now))
        raft.now = time.monotonic()
        for source in readable:
            if source is raft.socket:
                raft.receive(*marshal.loads(source.recv(65536)))
            elif source is listener:
                buffers[_socket.socket(_socket.AF_INET, _socket.SOCK_STREAM, 0, listener._accept()[0])] = ''
            else:
                read_request(raft, source, buffers)
        raft.on_time()


def read_request(raft, client, buffers):
    try:
        received = client.recv(4096).decode()
    except OSError:
        received = ''
    text = buffers.pop(client) + received
    if not received:
        return client.close()
    line, newline, buffers[client] = text.rpartition('\n')
    if newline:
        raft.request(client, line)


try:
    serve()
except OSError as error:
    print(f'fatal: {error}', flush=True)
    posix._exit(1)

"""A sharded store. usage: sharded.py ROLE ADDRESS DATA COORDINATOR SHARD...; each SHARD is a comma-separated list of addresses.

The coordinator appoints each shard's leader with a new epoch, which serves as a Paxos ballot. The leader stores the shard's whole
state on a majority for every operation. Routers cache the leaders.
"""
import json, os, socket, sys, threading

role, me, data, coordinator = sys.argv[1:5]
shards = [shard.split(',') for shard in sys.argv[5:]]
state = {'epoch': 0, 'version': [0, 0], 'values': {}}
disk = threading.Lock()


def save(**changes):
    try:
        with open(f'{data}/new', 'w') as file:
            json.dump({**state, **changes}, file)
            file.flush()
            os.fsync(file.fileno())
        os.rename(f'{data}/new', f'{data}/state')
        os.fsync(directory)
    except OSError as error:
        print('FATAL', error, flush=True)
        os._exit(1)
    state.update(changes)


def call(address, timeout, method, *args):
    """Returns None if the request was rejected or its outcome is unknown."""
    if address == me:
        return getattr(server, method)(*args)
    try:
        with socket.socket() as peer:
            peer.settimeout(timeout)
            peer.connect((address, 7000))
            peer.sendall(json.dumps([method, *args]).encode() + b'\n')
            return json.loads(peer.makefile('rb').readline())
    except (OSError, ValueError):
        return None


def exclusively(lock, action):
    if lock.acquire(timeout=0.3):
        try:
            return action()
        finally:
            lock.release()


class Coordinator:
    def __init__(self):
        self.locks = [threading.Lock() for _ in shards]

    def leader(self, shard):
        return exclusively(self.locks[shard], lambda: self.appoint(shards[shard]))

    def appoint(self, replicas):
        if call(replicas[0], 0.2, 'leads'):
            return replicas[0]
        replicas.append(replicas.pop(0))
        with disk:
            epoch = state['epoch'] + 1
            save(epoch=epoch)
        return replicas[0] if call(replicas[0], 0.5, 'lead', epoch) else None


class Shard:
    def __init__(self):
        self.replicas = sorted(next(shard for shard in shards if me in shard), key=lambda address: address != me)
        self.lock = threading.Lock()
        self.version = self.values = None

    def leads(self):
        version = self.version
        return version is not None and version[0] >= state['epoch']

    def prepare(self, epoch):
        with disk:
            if epoch > state['epoch']:
                save(epoch=epoch)
                return [state['version'], state['values']]

    def accept(self, version, values):
        with disk:
            if version[0] >= state['epoch'] and version > state['version']:
                save(epoch=version[0], version=version, values=values)
                return True

    def majority(self, *request):
        responses = []
        for replica in list(self.replicas):
            if response := call(replica, 0.2, *request):
                responses.append(response)
            else:
                self.replicas.remove(replica)
                self.replicas.append(replica)
            if 2 * len(responses) > len(self.replicas):
                return responses
        self.version = None

    def lead(self, epoch):
        return exclusively(self.lock, lambda: self.take_over(epoch))

    def take_over(self, epoch):
        if responses := self.majority('prepare', epoch):
            self.version, self.values = [epoch, 0], max(responses, key=lambda response: response[0])[1]
            print(f'leader in epoch {epoch}', flush=True)
            return True

    def perform(self, *operation):
        return exclusively(self.lock, lambda: self.commit(*operation)) or {'type': 'fail', 'error': 'busy'}

    def commit(self, f, key, value):
        if not self.leads():
            return {'type': 'fail', 'error': 'not-leader'}
        current = self.values.get(key)
        result = {'type': 'ok', 'value': current if f == 'read' else value}
        if f == 'cas' and current != value[0]:
            result = {'type': 'fail', 'error': 'mismatch'}
        elif f != 'read':
            self.values = {**self.values, key: value[1] if f == 'cas' else value}
        self.version = [self.version[0], self.version[1] + 1]
        return result if self.majority('accept', self.version, self.values) else {'type': 'info', 'error': 'no-majority'}


class Router:
    def __init__(self):
        self.leaders = {}

    def perform(self, f, key, value):
        shard = sum(key.encode()) % len(shards)
        leader = self.leaders.get(shard) or call(coordinator, 0.8, 'leader', shard)
        if leader is None:
            return {'type': 'fail', 'error': 'no-leader'}
        result = call(leader, 0.5, 'perform', f, key, value) or {'type': 'info', 'error': 'no-response'}
        self.leaders[shard] = leader if result.get('error') in (None, 'mismatch') else None
        return result


def serve(connection):
    with connection:
        try:
            connection.settimeout(5)
            method, *args = json.loads(connection.makefile('rb').readline())
            connection.sendall(json.dumps(method == 'ping' or getattr(server, method)(*args)).encode() + b'\n')
        except (OSError, ValueError):
            pass


directory = os.open(data, os.O_RDONLY)
if os.path.exists(f'{data}/state'):
    with open(f'{data}/state') as file:
        state = json.load(file)
server = {'coordinator': Coordinator, 'shard': Shard, 'router': Router}[role]()
listener = socket.create_server((me, 7000))
while True:
    threading.Thread(target=serve, args=[listener.accept()[0]], daemon=True).start()

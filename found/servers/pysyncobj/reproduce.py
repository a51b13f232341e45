"""Shows two bugs without Momus, with the default settings and an in-memory transport."""
import sys
import time
import warnings

from pysyncobj import SyncObj, SyncObjConf, replicated
from pysyncobj.node import TCPNode
from pysyncobj.transport import Transport

warnings.simplefilter('ignore')
NODES = [TCPNode(f'127.0.0.1:{port}') for port in (1, 2, 3)]
queues = {(a, b): [] for a in NODES for b in NODES if a != b}
isolated = None


class Wire(Transport):
    def __init__(self, node):
        super().__init__(None, node, [])
        self.node = node

    def send(self, to, message):
        if isolated not in (self.node, to):
            queues[self.node, to].append(message)
        return True


class Log(SyncObj):
    def __init__(self, node):
        self.wire = Wire(node)
        peers = [peer for peer in NODES if peer != node]
        super().__init__(node, peers, SyncObjConf(autoTick=False), transport=self.wire)
        for peer in peers:
            self.wire._onNodeConnected(peer)
        self.items = []

    @replicated
    def add(self, item):
        self.items.append(item)


def run(seconds):
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        for (a, b), queue in queues.items():
            if queue:
                logs[b].wire._onMessageReceived(a, queue.pop(0))
            logs[b].doTick()
        time.sleep(0.005)


logs = {node: Log(node) for node in NODES}
run(3)
isolated = next(node for node in NODES if logs[node]._isLeader())
logs[isolated].add('uncommitted', callback=lambda _, error: print('add("uncommitted"):', error or 'acknowledged'))
run(3)
successor = next(logs[node] for node in NODES if node != isolated and logs[node]._isLeader())
if sys.argv[1:] == ['catch-up']:
    for item in range(100):
        successor.add('x' * 1000)
    run(1)
    isolated = None
    run(20)
    print([len(log.items) for log in logs.values()])
else:
    for item in range(5):
        successor.add(item)
    run(1)
    successor.forceLogCompaction()
    run(1)
    isolated = None
    run(2)
    print([log.items for log in logs.values()])

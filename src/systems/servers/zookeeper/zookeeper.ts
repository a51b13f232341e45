import type { System } from '../toolkit.ts';
import { zookeeperDeployment } from './deployment.ts';
import { PARAMETERS } from './parameters.ts';

export const zookeeper: System = {
  name: 'zookeeper',
  about:
    'the coordination service: a tree of small nodes, replicated by atomic broadcast (Zab), on real servers',
  lecture: 'case studies',
  how: [
    'Every write goes to the leader, which puts all into one order and commits each once a majority has it.',
    'The server that a client is connected to serves reads from its local state. A client sees its own writes and its reads are monotonic, but they may be stale. With --param sync=true each read is preceded by a sync, which waits until the server has everything that the leader had committed; with sync=false it is not. In both cases the test checks for linearizability, to show the trade-off.',
    'With --param force-sync=false servers acknowledge writes that are not on their disks yet, a setting that administrators use with slow disks. When all servers lose power, the latest acknowledged writes are lost.',
    'A compare-and-set reads a node, and changes it only if its version is still the same. Before it reads, it writes to the root, so that the server has all that was committed: a mismatch, or an empty queue, is never concluded from old data, whatever sync says of reads. An element of the queue is a node whose name ends in a number that only grows; whoever deletes the first has it.',
    'A lock is an ephemeral node, which is deleted when its session ends. Here each grant has its own session, which is never renewed and so acts as a lease; its fencing token is the number of the transaction that made the node, and the resource rejects a writer whose token is older than one it has seen.',
  ],
  sources: [
    'Hunt, Konar, Junqueira and Reed, ZooKeeper: Wait-free coordination for Internet-scale systems, USENIX ATC 2010',
    'Junqueira, Reed and Serafini, Zab: High-performance broadcast for primary-backup systems, DSN 2011',
    'Kingsbury, Jepsen: ZooKeeper, 2013',
  ],
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: {
    safety: ['linearizable', 'mutual-exclusion', 'fencing'],
    liveness: ['operations complete while a majority can communicate, some seconds after a leader is lost'],
  },
  bugs: {},
  slowStart: true,
  serves: {
    register: ['read', 'write', 'cas'],
    set: ['add', 'read'],
    queue: ['enqueue', 'dequeue'],
    lock: ['acquire', 'write', 'release'],
  },
  parameters: PARAMETERS,
  tunables: {
    snapCount: [10, 100],
    preAllocSize: [16, 256],
    maxBatchSize: [1, 10],
    // Old snapshots and logs are also purged at each start.
    'autopurge.purgeInterval': [0, 1],
  },
  // Neither the admin server nor the JVM's optimizing compiler pays off in a short run.
  variants: [{ settings: 'admin.enableServer=false;-XX:TieredStopAtLevel=1' }],
  worlds: ['linux', 'virtual', 'running'],
  module: import.meta.url,
  deploy: zookeeperDeployment,
};

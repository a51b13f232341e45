import { PADDING_TUNABLE } from '../shared/padding.ts';
import type { System, Weakness } from '../toolkit.ts';
import { zookeeperDeployment } from './deployment.ts';
import { PARAMETERS } from './parameters.ts';
import { UPSTREAM_BUGS } from './upstream-bugs.ts';

const LOCAL_READS: Weakness = {
  about: 'a server answers reads from its local state, which may be stale',
  source: 'https://zookeeper.apache.org/doc/current/zookeeperInternals.html#sc_consistency',
  anomalies: ['stale-read', 'stale'],
};

/** Needs a leader that has been replaced without noticing. */
const SYNC_WITHOUT_QUORUM: Weakness = {
  ...LOCAL_READS,
  about:
    'sync is not a quorum operation, so a read after it can be stale while two servers consider themselves the leader',
  after: ['partition', 'slow links', 'connection reset', 'pause', 'slow disk', 'clock skew'],
};

export const zookeeper: System = {
  name: 'zookeeper',
  about: 'the coordination service: a tree of znodes, replicated by atomic broadcast (Zab), on real servers',
  lecture: 'case studies',
  how: [
    'Every write goes to the leader, which orders the writes and commits each one once a majority has stored it.',
    'The server that a client is connected to serves reads from its local state. A client sees its own writes and its reads are monotonic, but they may be stale. With --param sync=true each read is preceded by a sync, which waits until the server has applied everything that the leader had committed. With sync=false the sync is omitted. In both cases the test checks for linearizability, to show the trade-off.',
    'With --param force-sync=false servers acknowledge writes before syncing them, a setting that administrators use with slow disks. When all servers lose power, the latest acknowledged writes are lost.',
    'A compare-and-set reads a znode, and changes it only if its version is unchanged. Before the read, the client writes to the root znode, which forces the server to catch up. A mismatch or an empty queue is therefore never reported from stale data, regardless of the sync parameter. Each queue element is a sequential znode, and a client dequeues by deleting the first.',
    'A lock is an ephemeral znode, which is deleted when its session ends. Each grant has its own session, which is never renewed and so acts as a lease. The fencing token is the ID of the transaction that created the znode, and the resource rejects any token lower than the highest that it has seen.',
  ],
  sources: [
    'Hunt, Konar, Junqueira and Reed, ZooKeeper: Wait-free coordination for Internet-scale systems, USENIX ATC 2010',
    'Junqueira, Reed and Serafini, Zab: High-performance broadcast for primary-backup systems, DSN 2011',
    'Kingsbury, Jepsen: ZooKeeper, 2013',
  ],
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: {
    safety: ['linearizable', 'mutual-exclusion', 'fencing'],
    liveness: [
      'progress',
      'majority-progress',
      'operations complete while a majority can communicate, some seconds after a leader is lost',
    ],
  },
  bugs: {},
  slowStart: true,
  serves: {
    register: ['read', 'write', 'cas'],
    set: ['add', 'read'],
    queue: ['enqueue', 'dequeue'],
    lock: ['acquire', 'write', 'release'],
    compare: ['request'],
  },
  parameters: PARAMETERS,
  tunables: {
    snapCount: [10, 100],
    preAllocSize: [16, 256],
    maxBatchSize: [1, 10],
    // With autopurge enabled, old snapshots and logs are also purged at each start.
    'autopurge.purgeInterval': [0, 1],
    // Versions before 3.6 and 3.7 ignore these settings.
    'snapshot.compression.method': ['', 'gz'],
    'learner.asyncSending': ['true', 'false'],
    ...PADDING_TUNABLE,
  },
  // Disable the admin server and the JVM's optimizing compiler, which only cost time in a short run.
  variants: [{ settings: 'admin.enableServer=false;-XX:TieredStopAtLevel=1' }],
  weaknesses: ({ sync }) => [sync ? SYNC_WITHOUT_QUORUM : LOCAL_READS],
  upstreamBugs: () => UPSTREAM_BUGS,
  worlds: ['virtual', 'linux', 'running'],
  module: import.meta.url,
  deploy: zookeeperDeployment,
};

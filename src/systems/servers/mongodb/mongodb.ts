import type { Guarantee, System } from '../toolkit.ts';
import { mongodbDeployment } from './deployment.ts';
import { PARAMETERS, type Settings } from './parameters.ts';

export const mongodb: System = {
  name: 'mongodb',
  about: 'the document database: a replica set, or a sharded cluster',
  lecture: 'real servers',
  how: [
    'The primary of a replica set records every write in its oplog, which the secondaries copy. A write with write concern majority survives every election. With --param write-concern=1 the primary acknowledges alone, and its latest writes are rolled back if another member is elected. Registers and sets are checked for linearizability at every read concern and write concern, to show the trade-off.',
    'With --param topology=sharded every node runs a config server and a member of each of two shards, and the first two nodes run a mongos router. With --param roles=true each of these servers has its own node. Keys are spread over two collections, which are sharded by hash. A transaction that writes to both shards uses two-phase commit.',
    'Transactions with read concern snapshot and write concern majority have snapshot isolation. With a weaker --param txn-read-concern each shard may use a different snapshot, so the append workload is checked for read committed. Bank transfers are atomic updates, and must keep the total at every read concern.',
    "Clients follow the retry rules of MongoDB's drivers. A write or a commit with an unknown outcome is sent again with the same transaction number, and a transaction that a transient error aborted runs again.",
  ],
  sources: [
    'Schultz, Avitabile and Cabral, Tunable Consistency in MongoDB, VLDB 2019',
    'Zhou and Mu, Fault-Tolerant Replication with Pull-Based Consensus in MongoDB, NSDI 2021',
    'Kingsbury, Jepsen: MongoDB 4.2.6, 2020',
  ],
  slowStart: true,
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: {
    safety: ['linearizable', 'snapshot-isolation'],
    liveness: [
      'progress',
      'operations complete while a majority can communicate, some seconds after a primary is lost',
    ],
  },
  promises: (parameters, workload) => [guaranteeOf(parameters as Settings, workload)],
  promisesInTime: ({ topology }) => (topology === 'replica-set' ? ['majority-progress'] : []),
  bugs: {},
  serves: {
    append: ['txn'],
    register: ['read', 'write', 'cas'],
    set: ['add', 'read'],
    bank: ['transfer', 'read'],
  },
  parameters: PARAMETERS,
  tunables: {
    '--syncdelay': [1, 5, 60],
    '--journalCommitInterval': [10, 100, 500],
    '--wiredTigerJournalCompressor': ['snappy', 'none'],
    replWriterThreadCount: [1, 4, 16],
    replBatchLimitOperations: [2, 50, 5000],
    internalQueryExecYieldIterations: [2, 1000],
    maxTransactionLockRequestTimeoutMillis: [5, 100, 1000],
    rangeDeleterBatchSize: [1, 128],
    // A transaction that stays open outlasts checkpoints, elections and migrations.
    'param.think-time': ['500ms', '4s'],
  },
  variants: [
    { topology: 'replica-set' },
    { topology: 'sharded' },
    { topology: 'sharded', 'txn-read-concern': 'local' },
  ],
  worlds: ['virtual', 'linux', 'running'],
  module: import.meta.url,
  deploy: mongodbDeployment,
};

/** The model to check. Only single-document operations are linearizable; transactions have snapshot isolation at best. */
function guaranteeOf(settings: Settings, workload: string): Guarantee {
  if (workload === 'register') return 'linearizable';
  if (workload === 'set') return 'linearizable-elements';
  const hasSnapshots = workload === 'bank' || settings['txn-read-concern'] === 'snapshot';
  return hasSnapshots ? 'snapshot-isolation' : 'read-committed';
}

// Bugs that need only requests and a restart. Native runs were developed on them.
import { DAMAGE } from './evaluation.ts';
import { conda, type Data, numbered, type Row, redis, sqlite } from './rows.ts';

const DATA: readonly Data[] = [
  [
    'etcd#18667: members diverge after a transaction that reads a compacted revision',
    'etcd',
    { version: conda('etcd', '3.4.7') },
    // etcd 3.5.30 still has it.
    null,
    {
      anomaly: /^(unequal-replicas|changed-by-restart|wrong-contents): .*revision/s,
      workload: 'compare',
      without: DAMAGE,
    },
  ],
  [
    'SQLite 3.49.2: a kill loses a commit after ROLLBACK TO in WAL mode',
    'sqlite',
    { version: conda('sqlite', '3.49.2', ['sqlite=3.49.2', 'libsqlite=3.49.2', 'python=3.12']) },
    sqlite('3.53.4'),
    // SIGTERM also leaves a log that the next start recovers.
    { anomaly: /^changed-by-restart: /, workload: 'compare' },
  ],
  [
    'Redis 7.0.4: a restart changes a stream',
    'redis-sentinel',
    redis('7.0.4'),
    null,
    { anomaly: /^(changed-by-restart|unequal-replicas): .*stream in database/s, workload: 'compare' },
  ],
  [
    'Redis 8.8.0: a restart changes a stream',
    'redis-sentinel',
    redis('8.8.0'),
    null,
    { anomaly: /^(changed-by-restart|unequal-replicas): .*stream in database/s, workload: 'compare' },
  ],
];

/** The bugs that native runs should find within a CPU minute. */
export const NATIVE_ROWS: readonly Row[] = numbered(DATA);

import type { Guarantee, System } from '../toolkit.ts';
import { postgresDeployment } from './deployment.ts';
import { ASYNCHRONOUS_FAILOVER, HUNG_RECOVERY, WEAKNESSES } from './known-failures.ts';
import { PARAMETERS, type Settings } from './parameters.ts';
import { TUNABLES } from './tunables.ts';

/**
 * The consistency model that each PostgreSQL isolation level provides. The names differ: REPEATABLE READ is snapshot
 * isolation.
 */
const GUARANTEES = {
  serializable: ['serializable'],
  'repeatable-read': ['snapshot-isolation'],
  'read-committed': ['read-committed'],
} as const satisfies Readonly<Record<Settings['isolation'], readonly Guarantee[]>>;

export const postgres: System = {
  name: 'postgres',
  about: 'the relational database: one server, or a cluster with failover by Patroni',
  lecture: 'real servers',
  how: [
    'Transactions read snapshots (MVCC). At --param isolation=serializable PostgreSQL tracks read-write dependencies and aborts one transaction of each dangerous structure (SSI). At repeatable-read it provides snapshot isolation, which permits write skew. At read-committed each statement takes a new snapshot, so updates can be lost. --param judged-as selects the isolation level to check.',
    'With --param replication=async or sync each node runs PostgreSQL, Patroni and etcd. Patroni holds a lease in etcd for the primary, and promotes a standby when the lease expires. Commits that an asynchronous standby had not received by then are lost. A synchronous standby has every acknowledged commit.',
    'With --param replication=streaming the first node is the primary and the others are hot standbys, without failover. With --param standby-reads=true read-only transactions run on all nodes. A standby does not support serializable transactions, so such a run is checked for snapshot isolation at most.',
  ],
  sources: [
    'Ports and Grittner, Serializable Snapshot Isolation in PostgreSQL, VLDB 2012',
    'Kingsbury, Jepsen: PostgreSQL 12.3, 2020',
    'Patroni, Replication modes, patroni.readthedocs.io',
  ],
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: {
    safety: ['serializable'],
    liveness: [
      'progress',
      'operations complete once the primary is up, or once Patroni has promoted a standby, which takes about half a minute',
    ],
  },
  promises(parameters) {
    const { 'judged-as': level, 'standby-reads': readsStandbys } = parameters as Settings;
    return GUARANTEES[readsStandbys && level === 'serializable' ? 'repeatable-read' : level];
  },
  bugs: {},
  serves: {
    append: ['txn'],
    'rw-register': ['txn'],
    sql: ['txn'],
    bank: ['transfer', 'read'],
    set: ['add', 'read'],
    compare: ['request'],
  },
  parameters: PARAMETERS,
  tunables: TUNABLES,
  // These variants have no standbys, which cost several times the CPU time. A campaign has them with --param replication or --upgrade-from.
  variants: ['serializable', 'repeatable-read'].map((level) => ({
    isolation: level,
    'judged-as': level,
    // With the default `deadlock_timeout`, most clients would wait for a second in each burst of conflicts. With the
    // default `seq_page_cost`, every read would scan a small table once it has been analyzed, and take a predicate lock
    // on the whole table. That would hide missing locks on single rows.
    settings: 'deadlock_timeout=10ms;seq_page_cost=100',
  })),
  weaknesses: ({ replication }) =>
    replication === 'async' ? [...WEAKNESSES, ASYNCHRONOUS_FAILOVER] : WEAKNESSES,
  upstreamBugs: () => [HUNG_RECOVERY],
  worlds: ['virtual', 'linux', 'running'],
  module: import.meta.url,
  deploy: postgresDeployment,
};

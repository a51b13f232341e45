import { parseNemeses } from '../../src/core/spec/nemesis-text.ts';
import type { SpecInput } from '../../src/core/spec/schema.ts';
import { SECOND } from '../../src/core/world/nanos.ts';

/** A test as somebody writes it who doesn't know where the bug is. */
export type Test = SpecInput & { readonly system: string };

/** The thirty seeded bugs that the fewest seeds show under a plain swarm of faults. */
const SEEDED = {
  raft: [
    'vote-not-persisted',
    'log-not-fsynced',
    'commit-earlier-term',
    'no-up-to-date-check',
    'truncate-committed',
    'snapshot-drops-dedupe',
    'two-membership-changes',
  ],
  abd: ['no-write-back', 'acks-counted-twice'],
  'abd-cas': ['acknowledged-before-stored'],
  'lww-map': ['wall-clock', 'merge-not-commutative'],
  paxos: ['promise-not-persisted'],
  'multi-paxos': ['lease-by-wall-clock', 'commits-other-ballot'],
  'idempotent-rpc': ['dedupe-lost-at-crash'],
  'quorum-register': ['small-quorums'],
  'primary-backup': ['acks-before-apply'],
  'lock-service': ['no-fencing', 'lease-by-wall-clock'],
  'byzantine-generals-signed': ['unsigned-relay-believed'],
  'reliable-broadcast': ['no-relay'],
  'gossip-broadcast': ['no-relay'],
  'total-order-broadcast': ['delivers-on-receipt'],
  'fifo-total-order-broadcast': ['delivers-on-receipt'],
  'causal-kv': ['read-dependencies-dropped'],
  'eventual-kv': ['wall-clock'],
  spanner: ['no-commit-wait', 'epsilon-understated'],
  'fault-tolerant-2pc': ['aborts-after-yes'],
};

/** The ten cases of `found/` that took most seeds. */
const FOUND = [
  'knex',
  'proper-lockfile2',
  'sharedb',
  'postgres',
  'proper-lockfile',
  'bullmq',
  'tinybase-file',
  'node-resque',
  'lowdb',
  'tail-file',
];

const swarm = parseNemeses('swarm');

/** A real server in virtual time, with the kind of fault that it doesn't bear, at the usual pace. */
function server(system: string, nemeses: string, more: Omit<SpecInput, 'system'>): Test {
  return { system, world: 'virtual', nemeses: parseNemeses(nemeses), timeLimit: 20 * SECOND, ...more };
}

/** Tests with a bug, by groups and names. */
export const BUGS: Readonly<Record<string, Readonly<Record<string, Test>>>> = {
  seeded: Object.fromEntries(
    Object.entries(SEEDED).flatMap(([system, bugs]) =>
      bugs.map((bug) => [
        `${system} ${bug}`,
        // Only a sender that never comes back needs others to relay its message.
        {
          system,
          bugs: [bug],
          nemeses: swarm,
          ...(bug === 'no-relay' && { model: { nodes: 'crash-stop' } }),
        },
      ]),
    ),
  ),
  found: Object.fromEntries(FOUND.map((name) => [name, { system: `./found/${name}/${name}.test.mjs` }])),
  servers: {
    'ZooKeeper, lost writes': server('zookeeper', 'disk', {
      workload: 'set',
      systemParameters: { 'force-sync': false },
    }),
    'etcd, stale reads': server('etcd', 'partition', {
      nodes: 3,
      systemParameters: { reads: 'serializable' },
    }),
    'PostgreSQL, write skew': server('postgres', 'none', {
      workload: 'append',
      systemParameters: { isolation: 'repeatable-read' },
    }),
    'Sentinel, lost writes': server('redis-sentinel', 'partition,kill', { workload: 'set' }),
    'antietcd, lost writes': server('antietcd', 'kill', {
      workload: 'set',
      systemParameters: { 'persist-interval': '500ms' },
    }),
  },
};

/** Correct systems, of which the coverage is measured. */
export const CORRECT: Readonly<Record<string, Test>> = Object.fromEntries(
  ['raft', 'multi-paxos', 'abd', 'lock-service', 'two-phase-commit', 'causal-kv'].map((system) => [
    system,
    { system, nemeses: swarm },
  ]),
);

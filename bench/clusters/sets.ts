import { COMBINED_MUTANTS } from './combined/mutants.ts';
import { GOSSIP_MUTANTS } from './gossip-mutants.ts';
import { HELD_OUT_MUTANTS } from './held-out/mutants.ts';
import { OPERATIONS_MUTANTS } from './operations/mutants.ts';
import { RAFT_MUTANTS } from './raft-mutants.ts';
import { REAL_SYSTEMS } from './real/systems.ts';
import { RECOVERY_MUTANTS } from './recovery-mutants.ts';
import { ROLE_MUTANTS } from './role-mutants.ts';
import {
  CAUSAL_GOSSIP,
  CRASHING_RAFT,
  ETCD,
  EXAMPLE,
  GOSSIP,
  HASHICORP_RAFT,
  type Mutant,
  NATS,
  PATRONI,
  PYSYNCOBJ,
  REDIS,
  SEAWEEDFS,
  SHARDED,
  type Subject,
  VERSIONED,
} from './subjects.ts';

export type SetName =
  | 'real'
  | 'coverage'
  | 'cost'
  | 'repeats'
  | 'raft'
  | 'gossip'
  | 'held-out'
  | 'combined'
  | 'recovery'
  | 'roles'
  | 'operations'
  | 'unmutated';

/** The sets that the campaign was tuned on. By default they run from several seeds. */
export const TUNED: readonly SetName[] = ['raft', 'gossip', 'recovery'];

/** One measurement of the benchmark. */
export interface Row {
  readonly set: SetName;
  readonly name: string;
  /** CPU time, s. The fixed specs of the set `cost` ignore it. */
  readonly budget: number;
  readonly subject: Subject;
  readonly mutant?: Mutant;
  /** The arguments of a `momus test` that runs instead of the campaign. */
  readonly plain?: readonly string[];
  /** In the set `real`: a pattern for `SYSTEM BUG`. The search ends as soon as all bugs that match it have shown. */
  readonly until?: string | undefined;
  /** In the set `real`: the store whose `learned` directory the campaign begins with. */
  readonly previousStore?: string | undefined;
  /** The default number of starting seeds, if it is not that of the set. */
  readonly trials?: number;
}

function rowsOf(set: SetName, budget: number, mutants: readonly Mutant[]): Row[] {
  return mutants.map((mutant) => ({ set, name: mutant.name, budget, subject: mutant.subject, mutant }));
}

export const ROWS: readonly Row[] = [
  ...REAL_SYSTEMS.flatMap(({ subject, plain, hasRareBugs }): Row[] => {
    const budget = hasRareBugs ? 600 : 300;
    return [
      { set: 'real', name: `real-${subject.name}`, budget, subject, trials: hasRareBugs ? 3 : 2 },
      { set: 'real', name: `plain-${subject.name}`, budget, subject, plain },
    ];
  }),
  ...[ETCD, NATS, REDIS, PATRONI].map(
    (subject): Row => ({ set: 'coverage', name: `coverage-${subject.module}`, budget: 300, subject }),
  ),
  ...[PATRONI, SEAWEEDFS, ETCD, HASHICORP_RAFT, EXAMPLE].map(
    (subject): Row => ({ set: 'cost', name: `cost-${subject.name}`, budget: 0, subject }),
  ),
  { set: 'repeats', name: CRASHING_RAFT.name, budget: 180, subject: CRASHING_RAFT },
  ...rowsOf('raft', 120, RAFT_MUTANTS),
  ...rowsOf('gossip', 60, GOSSIP_MUTANTS),
  ...rowsOf('held-out', 120, HELD_OUT_MUTANTS),
  ...rowsOf('combined', 120, COMBINED_MUTANTS),
  ...rowsOf('recovery', 120, RECOVERY_MUTANTS),
  ...rowsOf('roles', 120, ROLE_MUTANTS),
  ...rowsOf('operations', 120, OPERATIONS_MUTANTS),
  ...[HASHICORP_RAFT, PYSYNCOBJ, GOSSIP, CAUSAL_GOSSIP, SHARDED, VERSIONED].map(
    (subject): Row => ({
      set: 'unmutated',
      name: `unmutated-${subject.name}`,
      budget: subject === GOSSIP || subject === CAUSAL_GOSSIP ? 60 : 120,
      subject,
    }),
  ),
];

/** The default number of starting seeds. */
export function trialsOf({ set, trials }: Row): number {
  return trials ?? (TUNED.includes(set) ? 3 : 1);
}

/** Selects rows by their names or the names of their sets. No names select all rows. */
export function selectRows(names: readonly string[]): Row[] {
  const unknown = names.find((word) => !ROWS.some(({ set, name }) => word === set || word === name));
  if (unknown !== undefined) {
    const known = new Set([...ROWS.map(({ set }) => set), ...ROWS.map(({ name }) => name)]);
    throw new Error(`unknown set or mutant "${unknown}"; choose from ${[...known].join(', ')}`);
  }
  return ROWS.filter(({ set, name }) => names.length === 0 || names.includes(set) || names.includes(name));
}

import { measured } from '../../checkers/any-run/measured.ts';
import { bank } from '../../checkers/bank.ts';
import { causal } from '../../checkers/causal/causal.ts';
import type { SessionGuarantee } from '../../checkers/causal/guarantee-violations.ts';
import { SESSION_GUARANTEES, sessionGuarantees } from '../../checkers/causal/session-guarantees.ts';
import type { Checker } from '../../checkers/checker.ts';
import { collections } from '../../checkers/collections/collections.ts';
import { counter } from '../../checkers/counters/counter.ts';
import { pnCounter } from '../../checkers/counters/pn-counter.ts';
import { possibleSums } from '../../checkers/counters/possible-sums.ts';
import { linearizable } from '../../checkers/linearizable/linearizable.ts';
import { lock } from '../../checkers/locks/lock.ts';
import { totalQueue } from '../../checkers/queues/total-queue.ts';
import { longFork } from '../../checkers/registers/long-fork.ts';
import { regular } from '../../checkers/registers/regular.ts';
import { convergence } from '../../checkers/replicated/convergence.ts';
import { sequential } from '../../checkers/sequential/sequential.ts';
import { setFull } from '../../checkers/sets/set-full.ts';
import { setSnapshots } from '../../checkers/sets/snapshots.ts';
import { ownWrites } from '../../checkers/sql/own-writes.ts';
import { sqlTransactions } from '../../checkers/sql/sql.ts';
import { listAppend } from '../../checkers/transactions/list-append.ts';
import { type ConsistencyModel, impliedBy } from '../../checkers/transactions/models.ts';
import { rwRegister } from '../../checkers/transactions/rw-register.ts';
import { ALL_MONEY } from '../../src/core/world/bank-accounts.ts';
import type { Guarantee } from '../../src/core/world/system.ts';
import { splitSafetyAndLiveness } from '../shared/guarantees.ts';
import type { WorkloadOptions } from '../shared/workload.ts';
import { followedBy, isUndecided, preliminary } from './followed-by.ts';
import { keptElements } from './kept-elements.ts';
import { linearizableBank, linearizableQueue } from './linearizable-objects.ts';

/** Creates the checkers of one guarantee. */
export type Cell = (options: Pick<WorkloadOptions, 'inTime'>) => readonly Checker[];

/** How one workload checks guarantees. */
export interface Row {
  /** The guarantees that apply to its operations. It cannot test those that have no cell. */
  readonly applies: readonly Guarantee[];
  readonly cells: Readonly<Partial<Record<Guarantee, Cell>>>;
  /** Whether a cell's checkers also find all violations of the guarantees that it implies, whose own checkers then need not run. */
  readonly coversWeaker?: true;
  /** Further checkers, given the guarantees whose cells are used. */
  readonly besides?: (used: readonly Guarantee[]) => readonly Checker[];
}

/** The guarantees that apply to any data type. An operation counts as a transaction, so strict serializability is linearizability. */
const CONSISTENCY: readonly Guarantee[] = [
  'linearizable',
  'strict-serializable',
  'sequential',
  'regular',
  'causal',
  ...SESSION_GUARANTEES,
  'eventual',
  'strong-eventual',
];
const ISOLATION = ['serializable', 'repeatable-read', 'snapshot-isolation', 'read-committed'] as const;

/** The guarantees that each guarantee directly implies. Linearizability and strict serializability imply each other. */
export const IMPLIES: Readonly<Partial<Record<Guarantee, readonly Guarantee[]>>> = {
  linearizable: ['strict-serializable', 'sequential', 'linearizable-elements'],
  'linearizable-elements': ['regular'],
  'strict-serializable': ['linearizable'],
  sequential: ['serializable', 'causal'],
  serializable: ['repeatable-read', 'snapshot-isolation'],
  'repeatable-read': ['read-committed'],
  'snapshot-isolation': ['read-committed'],
  causal: SESSION_GUARANTEES,
  'strong-eventual': ['eventual'],
};

const converges: Cell = (options) => splitSafetyAndLiveness(options, 'convergence', convergence);
const totals: Cell = () => [bank({ total: ALL_MONEY })];

function each<Name extends Guarantee>(
  names: readonly Name[],
  create: (name: Name) => readonly Checker[],
): Row['cells'] {
  return Object.fromEntries(names.map((name) => [name, () => create(name)]));
}

/** The guarantees that constrain what a client sees by what it has done before. */
export const SESSION_BASED: readonly ('sequential' | 'causal' | SessionGuarantee)[] = [
  'sequential',
  'causal',
  ...SESSION_GUARANTEES,
];

/** A store that never replicates keeps every session-based guarantee, so the result should say whether it converged. */
function measuredConvergence(used: readonly Guarantee[]): Checker[] {
  return SESSION_BASED.some((name) => used.includes(name)) && !used.includes('eventual')
    ? [measured(convergence())]
    : [];
}

/** The row of a transactional workload. Without any guarantee, writes must still not interleave. */
function transactions(against: (model: ConsistencyModel) => readonly Checker[], cells: Row['cells']): Row {
  return {
    applies: [...CONSISTENCY, ...ISOLATION],
    coversWeaker: true,
    cells: {
      linearizable: () => against('strict-serializable'),
      sequential: () => against('strong-session-serializable'),
      ...each([...ISOLATION, 'causal', ...SESSION_GUARANTEES], against),
      'read-committed': () => against('read-committed').map(withOwnWrites),
      ...cells,
    },
    besides: (used) =>
      used.length === 0 ? against('read-uncommitted') : cells.eventual ? measuredConvergence(used) : [],
  };
}

/** If the search for causal convergence runs out of budget, a session guarantee may still be refuted. */
function causalRegisters(): Checker {
  const weaker = SESSION_GUARANTEES.map((name) => sessionGuarantees([name]));
  return followedBy(causal({ level: 'causal-convergence' }), weaker, isUndecided);
}

/** Without predicates, repeatable read is serializability. Elle's model of it lets a transaction miss its own writes. */
function repeatableItems(create: (options: { model: ConsistencyModel }) => Checker): Cell {
  return () => [followedBy(create({ model: 'repeatable-read' }), [create({ model: 'serializable' })])];
}

function withOwnWrites(checker: Checker): Checker {
  return followedBy(checker, [ownWrites()]);
}

function forbidsForks(model: ConsistencyModel): boolean {
  return model === 'repeatable-read' || impliedBy(model).has('snapshot-isolation');
}

/** For each workload whose checkers depend on the system's guarantees, the checkers of each guarantee. */
export const GUARANTEE_TABLE = {
  register: {
    applies: CONSISTENCY,
    coversWeaker: true,
    cells: {
      linearizable: () => [linearizable()],
      sequential: () => [followedBy(sequential(), [causalRegisters()], isUndecided)],
      regular: () => [regular()],
      // The session guarantees give simpler counterexamples.
      causal: () => [preliminary(sessionGuarantees()), causalRegisters()],
      ...each(SESSION_GUARANTEES, (name) => [sessionGuarantees([name])]),
      eventual: converges,
    },
    besides: (used) =>
      used.join() === 'eventual' ? [measured(preliminary(sessionGuarantees()))] : measuredConvergence(used),
  },
  set: {
    applies: [...CONSISTENCY, 'linearizable-elements'],
    cells: {
      linearizable: () => [followedBy(setFull({ linearizable: true }), [setSnapshots()])],
      'linearizable-elements': () => [setFull({ linearizable: true })],
      ...each(['regular', ...SESSION_BASED], (model) => [collections(model)]),
      eventual: converges,
    },
    besides: keptElements,
  },
  counter: {
    applies: CONSISTENCY,
    coversWeaker: true,
    cells: {
      linearizable: () => [
        followedBy(linearizable({ model: 'counter' }), [possibleSums('concurrent')], isUndecided),
        counter(),
      ],
      regular: () => [followedBy(counter(), [possibleSums('concurrent')])],
      eventual: (options) => splitSafetyAndLiveness(options, 'convergence', pnCounter),
    },
    besides: (used) => (used.length === 0 ? [possibleSums('any')] : []),
  },
  append: transactions((model) => [listAppend({ model })], {
    // Unlike `listAppend`, the causal cell rejects a read that completed before the append began.
    sequential: () => [
      followedBy(listAppend({ model: 'strong-session-serializable' }), [collections('causal')]),
    ],
    'repeatable-read': repeatableItems(listAppend),
    ...each(['causal', ...SESSION_GUARANTEES], (model) => [collections(model)]),
    eventual: converges,
  }),
  'rw-register': transactions(
    (model) => [rwRegister({ model, linearizableKeys: model === 'strict-serializable' })],
    { 'repeatable-read': repeatableItems(rwRegister), eventual: converges },
  ),
  // Lost and stale writes are not forks, but the model may forbid them.
  'long-fork': transactions(
    (model) => [...(forbidsForks(model) ? [longFork()] : []), rwRegister({ model })],
    { eventual: converges },
  ),
  sql: transactions((model) => [sqlTransactions({ model })], {
    'repeatable-read': () => [withOwnWrites(sqlTransactions({ model: 'repeatable-read' }))],
  }),
  bank: {
    applies: [...CONSISTENCY, ...ISOLATION],
    coversWeaker: true,
    cells: {
      linearizable: (options) => [...totals(options), linearizableBank()],
      serializable: totals,
      'repeatable-read': totals,
      'snapshot-isolation': totals,
    },
  },
  queue: {
    applies: CONSISTENCY,
    cells: {
      linearizable: () => [linearizableQueue(), totalQueue({ duplicates: false })],
      eventual: () => [totalQueue()],
    },
    besides: (used) => (used.length === 0 ? [totalQueue()] : []),
  },
  lock: {
    applies: ['mutual-exclusion', 'fencing'],
    cells: { 'mutual-exclusion': () => [lock()], fencing: () => [lock({ fencing: true })] },
  },
  likes: { applies: CONSISTENCY, cells: { linearizable: () => [linearizable({ model: 'set' })] } },
  cap: {
    applies: CONSISTENCY,
    cells: { linearizable: () => [linearizable()], eventual: converges },
    besides: (used) => (used.includes('linearizable') ? [] : [measured(linearizable())]),
  },
} satisfies Readonly<Record<string, Row>>;

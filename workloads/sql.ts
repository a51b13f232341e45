import { stats } from '../checkers/any-run/stats.ts';
import { LATEST, type Step } from '../checkers/sql/steps.ts';
import type { Generator } from '../src/core/generator/generator.ts';
import { type Draft, operations } from '../src/core/generator/operations.ts';
import type { AnyParameterValues, Parameters, ParameterValues } from '../src/core/world/parameters.ts';
import type { RandomStream } from '../src/core/world/random.ts';
import { checkersFor } from './guarantees/checkers-for.ts';
import { readEverywhere } from './shared/final-reads.ts';
import type { Workload, WorkloadOptions } from './shared/workload.ts';
import { finalSelects, MemberSource } from './sql-members.ts';

const UPSERTS = ['upsert', 'update-insert', 'insert-update', 'index-update', 'select-for-update'] as const;

const PARAMETERS = {
  keys: {
    type: 'integer',
    default: 6,
    min: 1,
    max: 10_000,
    about: 'rows in use at a time; fewer means more contention',
  },
  'max-writes': {
    type: 'integer',
    default: 32,
    min: 1,
    about: 'maximum appends to a row before it is retired; most rows are retired much earlier',
  },
  'max-length': {
    type: 'integer',
    default: 4,
    min: 1,
    max: 1_000,
    about: 'maximum micro-operations per transaction',
  },
  reads: { type: 'probability', default: 0.5, about: 'share of reads among the micro-operations' },
  skew: { type: 'probability', default: 0.5, about: 'share of micro-operations that prefer a few hot rows' },
  scans: { type: 'probability', default: 0.15, about: 'share of range scans among the reads' },
  audits: {
    type: 'probability',
    default: 0.05,
    about: 'share of transactions that only scan all recent rows',
  },
  predicates: {
    type: 'probability',
    default: 0.1,
    about: 'share of transactions that select by value, and update or delete the matching rows',
  },
  rollbacks: {
    type: 'probability',
    default: 0.05,
    about: 'share of appends that are rolled back to a savepoint',
  },
  upserts: { type: 'choices', of: UPSERTS, default: UPSERTS, about: 'ways to insert or update a row' },
} as const satisfies Parameters;

/** Access paths, weighted by repetition. Reads without an index are rare, because they lock the whole table and abort many writers. */
const PATHS = [...Array<string>(10).fill('primary-key'), ...Array<string>(9).fill('index'), 'no-index'];

/** Share of rows that are retired after a few appends, so that many transactions race with an insert. */
const SHORT_LIVED_SHARE = 0.75;
const SHORT_LIFE = 4;

/** How far a scan reaches to each side of its key. */
const SCAN_RADIUS = 3;

/** The number of recent keys that an audit scans. */
const AUDITED_KEYS = 24;

/** In a transaction on member rows (see `MemberSource`), this share of the micro-operations uses the list rows instead. */
const LIST_STEP_SHARE = 0.2;

/** Keys per final read. */
const KEYS_PER_READ = 32;

/** Transactions on the rows of several tables. The value of a `txn` is an array of micro-operations; see `sqlTransactions`. */
export const sql: Workload = {
  name: 'sql',
  about: 'SQL transactions with upserts, secondary indexes, predicate reads and savepoints',
  parameters: PARAMETERS,
  shapes: {
    keys: [2, 6, 16],
    skew: [0, 0.5, 1],
    'max-writes': [4, 32],
    'max-length': [2, 4, 8, 32],
    reads: [0.2, 0.5, 0.7],
    // Audits help to find long forks, which need two readers that each see the rows of both writers.
    audits: [0.1, 0.4],
    // A phantom needs concurrent predicate transactions, so concentrate them in a few runs.
    predicates: [0, 0, 0, 0, 0.4],
  },
  // Weighted up, because only this workload has the secondary indexes and scans that maintenance operations affect.
  weight: 3,
  generator({ parameters }) {
    const draw = transactionSource(parameters);
    return operations(({ random }) => ({ f: 'txn', value: draw(random) }));
  },
  finale: readWrittenRows,
  checkers: (options) => [...checkersFor('sql', options), stats()],
};

/** Returns a function that draws the next transaction. Each element is appended to its key only once. */
export function transactionSource(parameters: AnyParameterValues): (random: RandomStream) => Step[] {
  const values = parameters as ParameterValues<typeof PARAMETERS>;
  const slots = Array.from({ length: values.keys }, (_, key) => ({ key, written: 0, lifetime: 0 }));
  let nextKey = values.keys;

  function drawSlot(random: RandomStream): number {
    if (!random.chance(values.skew)) return random.int(values.keys);
    let slot = 0;
    while (slot < values.keys - 1 && random.chance(0.5)) slot++;
    return slot;
  }

  function drawStep(random: RandomStream): Step {
    const slot = drawSlot(random);
    const row = slots[slot]!;
    if (random.chance(values.reads)) {
      if (!random.chance(values.scans)) return ['r', row.key, null, random.pick(PATHS)];
      // Phantoms arise among the newest keys, whose rows are being inserted.
      const center = random.chance(0.5) ? row.key : nextKey - 1;
      const low = Math.max(0, center - random.between(0, SCAN_RADIUS));
      return ['scan', [low, center + random.between(1, SCAN_RADIUS)], null, random.pick(PATHS)];
    }
    if (row.written === 0) {
      const maxWrites = values['max-writes'];
      row.lifetime = random.between(
        1,
        random.chance(SHORT_LIVED_SHARE) ? Math.min(SHORT_LIFE, maxWrites) : maxWrites,
      );
    }
    row.written++;
    if (row.written === row.lifetime) slots[slot] = { key: nextKey++, written: 0, lifetime: 0 };
    const method = random.pick(values.upserts);
    return random.chance(values.rollbacks)
      ? ['append-rollback', row.key, row.written, method]
      : ['append', row.key, row.written, method];
  }

  const members = new MemberSource();

  function drawMemberStep(random: RandomStream): Step {
    if (random.chance(LIST_STEP_SHARE)) return drawStep(random);
    return random.chance(values.reads) ? members.select(random, random.pick(PATHS)) : members.change(random);
  }

  return (random) => {
    if (values.audits > 0 && random.chance(values.audits))
      return [['scan', [Math.max(0, nextKey - AUDITED_KEYS), nextKey], null, random.pick(PATHS)]];
    const usesMembers = values.predicates > 0 && random.chance(values.predicates);
    const insertion = usesMembers ? members.insertion() : undefined;
    if (insertion !== undefined) return [insertion];
    const draw = usesMembers ? drawMemberStep : drawStep;
    return Array.from({ length: random.between(1, values['max-length']) }, () => draw(random));
  };
}

/** Reads the latest state of every row on every node, and scans the same rows through the secondary index. */
function readWrittenRows(options: WorkloadOptions): Generator {
  let keys = 0;
  let members = 0;
  let reads: Generator | undefined;
  return {
    next(context) {
      reads ??= readEverywhere(options, [
        ...finalReads(keys),
        ...finalSelects(members).map((value) => ({ f: 'txn', value })),
      ]);
      return reads.next(context);
    },
    observe(event, context) {
      if (reads !== undefined) reads.observe?.(event, context);
      else if (event.type === 'invoke' && event.f === 'txn')
        for (const step of event.value as readonly Step[])
          if (step[0] === 'append' || step[0] === 'append-rollback') keys = Math.max(keys, step[1] + 1);
          else if (step[0] === 'insert') members = Math.max(members, step[1] + step[2].length);
    },
  };
}

function finalReads(keys: number): Draft[] {
  const drafts: Draft[] = [];
  for (let low = 0; low < keys; low += KEYS_PER_READ) {
    const length = Math.min(KEYS_PER_READ, keys - low);
    const steps = Array.from({ length }, (_, i): Step => ['r', low + i, null, LATEST]);
    steps.push(['scan', [low, low + length - 1], null, 'index']);
    drafts.push({ f: 'txn', value: steps });
  }
  return drafts;
}

import { isDeepStrictEqual } from 'node:util';
import { isMemberStep, type MemberStep, type Row, type Step } from '../../../checkers/sql/steps.ts';
import type { History } from '../../../histories/history.ts';
import { readParameters } from '../../../src/core/world/parameters.ts';
import { randomOf } from '../../../src/core/world/random.ts';
import { sql, transactionSource } from '../../../workloads/sql.ts';
import { historyWith } from '../story.ts';

/** The rows of a reference database. Member `k` has the key `-1 - k`, and its group as the only element. */
export type State = ReadonlyMap<number, readonly unknown[]>;

/** Runs a transaction on a state, and returns its results with the state after it. */
export function execute(before: State, steps: readonly Step[]): { results: Step[]; after: State } {
  const after = new Map(before);
  const results = steps.map((step): Step => {
    if (isMemberStep(step)) return executeOnMembers(after, step);
    if (step[0] === 'r') return ['r', step[1], after.get(step[1]) ?? []];
    if (step[0] === 'scan') {
      const [low, high] = step[1];
      const rows: Row[] = [...after].filter(([key]) => low <= key && key <= high);
      return ['scan', step[1], rows.sort((a, b) => a[0] - b[0])];
    }
    if (step[0] === 'append') after.set(step[1], [...(after.get(step[1]) ?? []), step[2]]);
    return step;
  });
  return { results, after };
}

function executeOnMembers(rows: Map<number, readonly unknown[]>, step: MemberStep): MemberStep {
  if (step[0] === 'insert') {
    for (const [i, group] of step[2].entries()) rows.set(-1 - step[1] - i, [group]);
    return step;
  }
  if (step[0] === 'select') {
    const [low, high, group] = step[1];
    const range = Array.from({ length: high - low + 1 }, (_, i) => low + i);
    return ['select', step[1], range.filter((key) => rows.get(-1 - key)?.[0] === group)];
  }
  if (step[0] === 'delete') return ['delete', step[1], null, rows.delete(-1 - step[1])];
  const found = rows.has(-1 - step[1]);
  if (found) rows.set(-1 - step[1], [step[2]]);
  return ['update', step[1], step[2], found];
}

/** Tries every order of the transactions. */
export function isSerializable(transactions: readonly Step[][], state: State = new Map()): boolean {
  if (transactions.length === 0) return true;
  return transactions.some((steps, i) => {
    const { results, after } = execute(state, steps);
    return isDeepStrictEqual(results, steps) && isSerializable(transactions.toSpliced(i, 1), after);
  });
}

/** Transactions of the workload `sql`. */
export function transactionsOf(seed: number, count: number, given: Record<string, unknown> = {}): Step[][] {
  const draw = transactionSource(readParameters(sql.parameters, given, 'sql'));
  const random = randomOf(seed);
  return Array.from({ length: count }, () => draw(random));
}

/** A history in which a correct database runs transactions of the workload one after the other. */
export function serialHistory(seed: number, count: number): History {
  let state: State = new Map();
  return historyWith(
    ...transactionsOf(seed, count, { scans: 0.4 }).map((steps, i) => {
      const { results, after } = execute(state, steps);
      state = after;
      return { process: i % 3, f: 'txn', argument: steps, result: results };
    }),
  );
}

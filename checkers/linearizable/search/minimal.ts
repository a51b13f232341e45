import { minimalSubset } from '../../structures/minimal-subset.ts';
import { int32Column, uint8Column } from '../columns.ts';
import { NEVER } from '../intervals.ts';
import { WIDE } from './portfolio.ts';
import { GIVEN, NONE, type SearchProblem } from './problem.ts';
import { Search } from './search.ts';

/** Budgets for one attempt and for all attempts. Each attempt is also charged for the operations that it scans. */
const ATTEMPT = { steps: 100_000, bytes: 1 << 26 };
const TOTAL_STEPS = 500_000;
const COST_OF_OPERATION = 1 / 8;

/**
 * Minimizes a counterexample by delta debugging (Zeller and Hildebrandt 2002). Returns operations, including
 * `stuck`, that cannot be linearized even if all other operations are optional. The result may not be minimal
 * if the budget runs out. `stuck` is the operation at whose completion the search failed.
 */
export function minimizeCounterexample(problem: SearchProblem, stuck: number): number[] {
  const { call, ret } = problem;
  const cut = ret[stuck]!;
  const invoked: number[] = [];
  for (let op = 0; op < problem.count && call[op]! < cut; op++) invoked.push(op);
  let steps = 0;
  const proves = (mandatory: readonly number[]): boolean => {
    if (steps > TOTAL_STEPS) return false;
    const required = [...mandatory, stuck];
    const relaxedProblem = problem.relaxed?.(required, cut) ?? relaxed(problem, invoked, required, cut);
    const outcome = new Search(relaxedProblem, ATTEMPT, WIDE).run();
    steps += outcome.steps + invoked.length * COST_OF_OPERATION;
    return outcome.verdict === 'not-linearizable';
  };
  const completed = invoked.filter(
    (op) => ret[op]! <= cut && op !== stuck && problem.effect[problem.kind[op]!] !== GIVEN,
  );
  return [...minimalSubset(shortSuffix(completed, proves), proves), stuck];
}

/** Returns a short suffix that still proves the violation, because the cause is usually recent. */
function shortSuffix(
  operations: readonly number[],
  isSufficient: (suffix: readonly number[]) => boolean,
): readonly number[] {
  for (let length = 8; length < operations.length; length *= 4) {
    if (isSufficient(operations.slice(-length))) return operations.slice(-length);
  }
  return operations;
}

/** Restricts the problem to the operations `invoked` before time `cut`, and makes all but `mandatory` optional. */
function relaxed(
  problem: SearchProblem,
  invoked: readonly number[],
  mandatory: readonly number[],
  cut: number,
): SearchProblem {
  const required = new Set(mandatory);
  const rows = invoked.filter((op) => required.has(op) || problem.effect[problem.kind[op]!] !== NONE);
  return {
    count: rows.length,
    call: int32Column(rows, (op) => problem.call[op]!),
    ret: int32Column(rows, (op) => (problem.ret[op]! > cut ? NEVER : problem.ret[op]!)),
    kind: int32Column(rows, (op) => problem.kind[op]!),
    optional: uint8Column(rows, (op) => (required.has(op) ? 0 : 1)),
    effect: problem.effect,
    automaton: problem.automaton,
  };
}

import type { Budget } from '../../checker.ts';
import type { SearchProblem } from './problem.ts';
import { Search, type SearchOutcome } from './search.ts';

/** Search width that is nearly breadth-first, which quickly refutes a history that has no linearization. */
export const WIDE = 1024;

/**
 * Depth-first search, which quickly finds a linearization if there are many, even with many pending
 * operations.
 */
const NARROW = 1;

const WIDTHS = [NARROW, 32, WIDE];

/** Runs the search at each width in turn, with a share of the step budget, until one of the searches decides. */
export function searchPortfolio(problem: SearchProblem, { steps: totalSteps, bytes }: Budget): SearchOutcome {
  let steps = 0;
  let undecided: SearchOutcome | undefined;
  for (const [tried, width] of WIDTHS.entries()) {
    const share = Math.ceil((totalSteps - steps) / (WIDTHS.length - tried));
    const outcome = new Search(problem, { steps: share, bytes }, width).run();
    steps += outcome.steps;
    const { verdict, reached } = outcome;
    if (verdict === 'linearizable' || verdict === 'not-linearizable') return { ...outcome, steps };
    // Prefer to report that the steps ran out rather than the memory, because only the step limit grows on a retry.
    const better =
      undecided === undefined ||
      (verdict === undecided.verdict ? reached > undecided.reached : verdict === 'steps');
    if (better) undecided = outcome;
  }
  return { ...undecided!, steps };
}

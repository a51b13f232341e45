// A small history is checked in the calling thread with a reduced budget, because a worker thread takes longer to start.
import { getHeapStatistics } from 'node:v8';
import type { Budget, Verdict } from '../../../checkers/checker.ts';

/** The reduced limits on a checker's search steps and memory. */
export const QUICK_BUDGET: Budget = { steps: 300_000, bytes: 2 ** 26 };

/** The minimum heap limit, in bytes, at which `QUICK_BUDGET` cannot exhaust the heap. */
const MIN_HEAP_BYTES = 2 ** 30;

/**
 * The most steps that a search may take for its result to be independent of the budget. A search splits its budget
 * into rounds, and a search this short has not reached the limit of any round.
 */
const MAX_BUDGET_INDEPENDENT_STEPS = 100_000;

export function hasHeapForQuickBudget(): boolean {
  return getHeapStatistics().heap_size_limit >= MIN_HEAP_BYTES;
}

/** Whether a verdict's search ended too early to have met a limit of `QUICK_BUDGET`. */
export function isShortSearch({ counts }: Verdict): boolean {
  return (counts.steps ?? 0) <= MAX_BUDGET_INDEPENDENT_STEPS;
}

// A run in real time does not repeat, so only the number of runs can show that its bug is gone.
import type { FailureRate } from '../../core/spec/past-failure.ts';
import { runsForConfidence } from './confidence.ts';

/** The runs with which `save` measures a rate, if its budget allows. */
export const REAL_TIME_SAMPLE = 20;

/** The real time for one test in ms, with and without a measured rate. */
const BUDGET = { measured: 300_000, unmeasured: 60_000 };

/** The number of further runs for a test whose run takes `took` ms. */
export function realTimeRuns(rate: FailureRate | undefined, took: number): number {
  const needed = runsForConfidence(rate);
  const [most, budget] = Number.isFinite(needed)
    ? [needed, BUDGET.measured]
    : [REAL_TIME_SAMPLE, BUDGET.unmeasured];
  return Math.min(most, Math.ceil(budget / Math.max(1, took)));
}

import type { FailureRate } from '../../core/spec/past-failure.ts';

/** The probability with which a search must show the old bug. */
export const WANTED_CONFIDENCE = 0.99;

/** The probability that the true failure rate is below its cautious estimate. */
const ALPHA = 0.1;

/** The one-sided lower confidence bound of a failure rate (Clopper and Pearson, 1934). */
export function cautiousRate(rate: FailureRate | undefined): number {
  if (rate === undefined || rate.failed <= 0) return 0;
  let [low, high] = [0, Math.min(1, rate.failed / rate.runs)];
  for (let step = 0; step < 40; step++) {
    const middle = (low + high) / 2;
    if (probabilityOfFewer(rate, middle) > 1 - ALPHA) low = middle;
    else high = middle;
  }
  return low;
}

/** The probability of fewer failures than were observed, if each run fails with probability `p`. */
function probabilityOfFewer({ failed, runs }: FailureRate, p: number): number {
  let sum = 0;
  let logTerm = runs * Math.log1p(-p);
  for (let k = 0; k < Math.min(failed, runs); k++) {
    sum += Math.exp(logTerm);
    logTerm += Math.log(((runs - k) / (k + 1)) * (p / (1 - p)));
  }
  return sum;
}

/** The probability that this many independent runs show a bug with the measured rate. */
export function confidenceAfter(runs: number, rate: FailureRate | undefined): number {
  return 1 - (1 - cautiousRate(rate)) ** runs;
}

/** The number of runs that gives `WANTED_CONFIDENCE`. It is infinite if no failure was measured. */
export function runsForConfidence(rate: FailureRate | undefined): number {
  const p = cautiousRate(rate);
  return p === 0 ? Number.POSITIVE_INFINITY : Math.ceil(Math.log(1 - WANTED_CONFIDENCE) / Math.log1p(-p));
}

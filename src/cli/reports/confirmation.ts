import { type FailureRate, runsForSignificance } from '../../core/spec/past-failure.ts';
import { counted, grouped } from '../../core/text/counts.ts';
import type { RunResult } from '../../run/pool/run-task.ts';

/** Result of running a changed program again under several seeds. */
export interface Confirmation {
  readonly runs: number;
  readonly failed: number;
  /** Number of runs without a verdict. */
  readonly open: number;
  /** How often the program failed before the change, if that is known. */
  readonly before: FailureRate | undefined;
}

export function confirmationOf(results: readonly RunResult[], before: FailureRate | undefined): Confirmation {
  const finished = results.filter(({ state }) => state !== 'stopped');
  const verdicts = finished.map((result) => (result.state === 'judged' ? result.outcome.valid : 'unknown'));
  const count = (valid: boolean | 'unknown') => verdicts.filter((verdict) => verdict === valid).length;
  return { runs: finished.length, failed: count(false), open: count('unknown'), before };
}

/** Formats a result, such as `no violation in 101 runs; the old program failed in 38 of 100`. */
export function confirmationText({ runs, failed, open, before }: Confirmation): string {
  const currentText =
    failed === 0 ? `no violation in ${counted(runs, 'run')}` : `failed in ${share(failed, runs)} runs`;
  const undecidedText = open === 0 ? '' : ` (${grouped(open)} without a verdict)`;
  const previousText =
    before === undefined
      ? 'how often the old program failed is unknown'
      : `the old program failed in ${share(before.failed, before.runs)}`;
  return `${currentText}${undecidedText}; ${previousText}`;
}

/** Returns a warning if the old program failed too rarely for these passes to be significant. */
export function significanceWarning({ runs, failed, before }: Confirmation): string | undefined {
  if (failed > 0 || before === undefined) return undefined;
  const rate = before.failed / before.runs;
  const passProbability = (1 - rate) ** runs;
  const runsNeeded = runsForSignificance(before);
  if (runs >= runsNeeded) return undefined;
  if (rate === 0) return 'the old program hardly ever failed, so the pass proves little';
  return `the old program would pass ${grouped(runs)} runs in ${Math.round(passProbability * 100)} of 100 cases, so the pass proves little; use --runs ${runsNeeded} for stronger evidence`;
}

function share(failed: number, runs: number): string {
  return `${grouped(failed)} of ${grouped(runs)}`;
}

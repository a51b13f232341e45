import { anomalyKinds } from '../../core/spec/outcome.ts';
import type { PastFailure } from '../../core/spec/past-failure.ts';
import { isFunctionTest, type TestSpec } from '../../core/spec/test-spec.ts';
import { counted } from '../../core/text/counts.ts';
import { focusedOn } from '../../findings/saved-bug.ts';
import type { runJudgedInThread } from '../../run/judging/judge-in-thread.ts';
import { safeCandidate } from '../shrink/safe-candidate.ts';
import { shrinkFunctionTest } from '../shrink/shrink-function-test.ts';
import { shrinkRun } from '../shrink/shrink-run.ts';
import type { TrialPool } from '../shrink/trial-runs.ts';
import { historyOf } from '../shrink/trial-runs.ts';
import type { MeasureOptions } from './measure.ts';
import type { Probe } from './probes.ts';
import { showsBug } from './same-bug.ts';

/** A test with at most this many operations and faults is small enough. */
const SMALL = 8;

/** This many operations and faults fit on a screen. */
const SCREEN = 40;

/** The share of the remaining budget for shrinking. */
const SHARE = 1 / 3;

function sizeOf({ script }: TestSpec, recorded: PastFailure['faults'] = []): number {
  return (script?.operations?.length ?? 0) + (script?.faults ?? recorded).length;
}

/** Shrinks a failure for its regression file, and returns a run of the result, or undefined if the test should stay as it is. */
export async function finishShrinking(
  { outcome, history, faults = [], readyAt }: Awaited<ReturnType<typeof runJudgedInThread>>,
  past: PastFailure,
  { pool, budget, onProgress }: MeasureOptions,
): Promise<Probe | undefined> {
  const start = outcome.spec;
  const size = sizeOf(start, past.faults);
  if (size <= SMALL && (isFunctionTest(start) || start.script?.operations !== undefined)) return undefined;
  const end = (1 - SHARE) * budget.left;
  const kinds = anomalyKinds(outcome);
  const trials: TrialPool = {
    threads: pool.threads,
    async runOne(spec, options) {
      if (budget.left <= end) return { state: 'stopped' };
      const safe = safeCandidate(spec, start);
      if (safe === undefined) return { state: 'rejected' };
      const result = await pool.runOne(safe, options);
      if (result.state !== 'judged') return result;
      const isOther =
        result.outcome.beyond.length > outcome.beyond.length ||
        anomalyKinds(result.outcome).some((kind) => !kinds.includes(kind));
      return isOther ? { state: 'rejected' } : result;
    },
  };
  let smallest: TestSpec | undefined;
  const onSmaller = (spec: TestSpec): void => {
    smallest = safeCandidate(spec, start);
    onProgress(`shrinking: ${counted(sizeOf(spec), 'step')} so far`);
  };
  onProgress('shrinking');
  const options = { pool: trials, onSmaller, onStep: () => {}, readyAt };
  // The shrinkers preserve a run's first anomaly.
  const target = focusedOn(outcome, past);
  await (isFunctionTest(start)
    ? shrinkFunctionTest(target, faults, options)
    : shrinkRun(target, history, options));
  if (smallest === undefined || sizeOf(smallest) > Math.max(size, SCREEN)) return undefined;
  const run = await pool.runOne(smallest, { skipsSnapshots: true });
  return run.state === 'judged' && showsBug(run, past)
    ? { run, history: historyOf({ history: run.history! }) }
    : undefined;
}

import type { ResolvedSpec } from '../../core/spec/resolve.ts';
import type { Cause } from '../../findings/cause.ts';
import { causesOf } from '../../findings/causes-of.ts';
import type { WholeRun } from '../executor/chunk.ts';
import { historyOf } from '../shrink/trial-runs.ts';

/** A failing run to judge. */
export interface Failing {
  /** The campaign's test, without the settings that were drawn for this run. */
  readonly test: ResolvedSpec;
  readonly cause: Cause;
  readonly whole: WholeRun;
}

/** The causes of a trial, and the first that may stand for the failing run: it passes `isMatch`, and is neither a consequence nor documented. */
export function acceptTrial(
  { test, whole }: Failing,
  trial: WholeRun,
  isMatch: (cause: Cause) => boolean,
): { readonly causes: readonly Cause[]; readonly match?: Cause | undefined } {
  // A replaced fault may go further beyond the system's fault model than the original.
  if (trial.outcome.beyond.length > whole.outcome.beyond.length) return { causes: [] };
  const causes = causesOf(test, trial.outcome, historyOf(trial));
  return {
    causes,
    match: causes.find((one) => (one.follows ?? one.documented) === undefined && isMatch(one)),
  };
}

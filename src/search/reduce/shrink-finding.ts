import type { TestSpec } from '../../core/spec/test-spec.ts';
import type { Cause } from '../../findings/cause.ts';
import { effectiveFaults, ownKeyOf } from '../../findings/cause.ts';
import { compare, signatureOf } from '../../findings/compare.ts';
import { worstClassOf } from '../../findings/fault-classes.ts';
import { symptomsOf } from '../../findings/symptom.ts';
import { scriptOf } from '../../run/perform/script-of.ts';
import { startOf } from '../shrink/less-time.ts';
import { safeCandidate } from '../shrink/safe-candidate.ts';
import { shrinkFunctionTest } from '../shrink/shrink-function-test.ts';
import { shrinkRun } from '../shrink/shrink-run.ts';
import { historyOf, type TrialResult } from '../shrink/trial-runs.ts';
import type { TrialEnd } from './script-trials.ts';
import { isSlow, type TrialRunner } from './script-trials.ts';
import { acceptTrial, type Failing } from './trial-causes.ts';

/** The most trials for one finding. */
const MAX_TRIALS = { simulated: 200, traced: 30 };

type Reduced = Pick<Failing, 'cause' | 'whole'>;

/**
 * Shrinks a reduced run as `momus shrink` would, until `isOver` or a limit of trials ends the search, and returns the smallest run so
 * far. Nobody reviews the result before it stands for the finding, so it must have the same class of faults, the same lost `files` and no further symptom.
 */
export async function shrinkFinding(
  { test, whole: original }: Failing,
  reduced: Reduced,
  files: readonly string[] | undefined,
  perform: TrialRunner['perform'],
  isOver: () => boolean,
): Promise<Reduced> {
  const { cause, whole } = reduced;
  const { spec: start, faults = [] } = whole.outcome;
  const symptoms = symptomsOf(whole.outcome);
  const maxTrials = isSlow(whole) ? MAX_TRIALS.traced : MAX_TRIALS.simulated;
  const tried = new Set<string>();
  let smallest = reduced;
  let latest = { key: JSON.stringify(start), run: reduced };

  const needs = worstClassOf(effectiveFaults(cause));
  const bug = { symptom: cause.symptom, frame: signatureOf(cause).frame, files };
  const isSame = (other: Cause) =>
    compare(bug, signatureOf(other)) === 'same' &&
    other.key === cause.key &&
    worstClassOf(effectiveFaults(other)) === needs;
  const asSameFinding = (run: TrialEnd): Reduced | undefined => {
    if (typeof run === 'string') return undefined;
    const { causes: seen, match } = acceptTrial({ test, cause, whole }, run, isSame);
    const hasOthers = seen.some((other) => !symptoms.some(({ key }) => key === ownKeyOf(other)));
    // A later campaign does not shrink a known finding, so its entry must cover the variants of the unshrunk run.
    return match && !hasOthers
      ? { whole: run, cause: { ...match, id: cause.id, variants: cause.variants } }
      : undefined;
  };
  const runOne = async (candidate: TestSpec): Promise<TrialResult> => {
    const spec = safeCandidate(candidate, start);
    const key = JSON.stringify(spec);
    if (key !== latest.key) {
      if (tried.size >= maxTrials || isOver()) return { state: 'stopped' };
      if (spec === undefined || tried.has(key)) return { state: 'rejected' };
      tried.add(key);
      const run = asSameFinding(await perform(spec));
      if (run === undefined) return { state: 'rejected' };
      latest = { key, run };
    }
    return { state: 'judged', ...latest.run.whole };
  };
  const options = {
    pool: { threads: 1, runOne },
    onSmaller: () => {
      smallest = latest.run;
    },
  };

  // The shrinkers preserve a run's first anomaly.
  const { anomalies } = symptoms.find(({ key }) => key === ownKeyOf(cause))!;
  const anomaly = anomalies.find(({ kind }) => kind === cause.kind)!;
  const verdict = whole.outcome.verdicts.find((one) => one.anomalies.includes(anomaly))!;
  const outcome = { ...whole.outcome, verdicts: [{ ...verdict, anomalies: [anomaly] }] };
  if (start.written) await shrinkFunctionTest(outcome, faults, options);
  else {
    const readyAt = startOf({ ...start, script: scriptOf(historyOf(original), original.outcome.spec) });
    if (Number.isFinite(readyAt)) await shrinkRun(outcome, historyOf(whole), { ...options, readyAt });
  }
  return smallest;
}

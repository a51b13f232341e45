import { type Budget, DEFAULT_BUDGET, type Verdict } from '../../../../checkers/checker.ts';
import { runCheckers, together } from '../../../../checkers/compose.ts';
import { SERIAL_CHECKER } from '../../../../checkers/serial/serial.ts';
import type { History } from '../../../../histories/history.ts';
import { judgeFunctionTest } from '../../../core/function-test/judging/judge.ts';
import { resolveSpec } from '../../../core/spec/resolve.ts';
import { isFunctionTest, type TestSpec } from '../../../core/spec/test-spec.ts';
import { summarizeVerdicts } from '../../../report/record/judged.ts';
import { checkersOf, outcomeOf } from '../../../run/judging/judge.ts';
import { judgeSafely } from '../../../run/judging/judge-in-thread.ts';
import { isUserError } from '../../../run/perform/describe-error.ts';
import { registryWith } from '../../../run/user-files/registry-with.ts';
import { earlierReleaseOf, isIntactHistory, openRun, type RecordedRun } from '../../../store/recorded-run.ts';
import type { JudgedFile } from './judge-file.ts';

/** Checkers that rely on how a release waits for a recovery or records a trial, so they cannot judge the runs of an earlier one. */
const RELIES_ON_RUN: ReadonlySet<string> = new Set(['final-state', 'progress', SERIAL_CHECKER]);

/** The result of checking a stored history again. If its test cannot be loaded, `verdicts` is empty and `obstacle` says why. */
interface Rechecked {
  readonly verdicts: readonly Verdict[];
  readonly obstacle?: string;
}

/**
 * Checks a stored run as `momus test` did. Some verdicts need more than the history, such as the verdicts of checkers
 * that a function test called itself. These come from the store, and are used only if the history has not changed since.
 */
export async function judgeStoredRun(folder: string, budget: Budget): Promise<JudgedFile> {
  const run = openRun(folder);
  const spec = run.spec();
  const history = await run.history();
  const isIntact = isIntactHistory(history, run.record);
  const { verdicts: fresh, obstacle } = isFunctionTest(spec)
    ? recheckFunctionTest(spec, history, run)
    : await recheckSystem(spec, history, run, budget);
  // The stored verdicts were computed from the real values, so a check of placeholders must not overrule them.
  const isRedacted = run.record?.redactedFingerprint !== undefined;
  const comparable = earlierReleaseOf(run)
    ? fresh.filter(({ checker }) => !RELIES_ON_RUN.has(checker))
    : fresh;
  const verdicts = isIntact
    ? mergeVerdicts(isRedacted ? [] : comparable, run.verdicts, isFunctionTest(spec))
    : [...fresh, ...unverified(run, fresh)];
  const valid = together(verdicts.map((verdict) => verdict.valid));
  const warnings = [
    ...(obstacle === undefined ? [] : [`the checkers of this run cannot be run again: ${obstacle}`]),
    ...(obstacle !== undefined && isIntact ? ['the stored verdict is shown'] : []),
    ...(run.record !== undefined && !isIntact ? ['the history has changed since the run was stored'] : []),
    ...(run.record !== undefined && run.valid !== undefined && run.valid !== valid
      ? [
          `the stored verdict is ${run.valid === true ? 'valid' : run.valid === false ? 'invalid' : 'unknown'}`,
        ]
      : []),
  ];
  const takenFor = `a run of ${spec.system}, ${isFunctionTest(spec) ? 'test' : 'workload'} ${JSON.stringify(spec.workload)}`;
  // The history lacks the leaders and logs of a timeline.
  const cluster = isIntact ? run.verdicts.find((verdict) => verdict.cluster)?.cluster : undefined;
  const withCluster = verdicts.map((verdict) => ({ ...verdict, cluster }));
  const judged = { ...summarizeVerdicts(withCluster, history), ...(run.output && { output: run.output }) };
  return { state: 'judged', events: history.length, warnings, takenFor, verdicts, judged };
}

function recheckFunctionTest(spec: TestSpec, history: History, { record }: RecordedRun): Rechecked {
  const traced = typeof spec.traced === 'object' ? spec.traced : [];
  return judgeFunctionTest(spec, { history, counts: record?.counts ?? {}, faults: record?.faults, traced });
}

async function recheckSystem(
  spec: TestSpec,
  history: History,
  run: RecordedRun,
  budget: Budget,
): Promise<Rechecked> {
  if (run.record?.replay !== undefined)
    return { verdicts: [], obstacle: 'its system is an object in a test file' };
  try {
    const resolved = resolveSpec(spec, await registryWith(spec));
    if (resolved.kind !== 'system')
      return { verdicts: [], obstacle: `${spec.system} no longer exports a system` };
    const performed = { history, counts: run.record?.counts ?? {}, endedBy: run.endedBy };
    if (budget.steps === DEFAULT_BUDGET.steps) return await judgeSafely(resolved, performed);
    return outcomeOf(resolved, performed, runCheckers(checkersOf(resolved), history, { budget }));
  } catch (error) {
    if (!isUserError(error)) throw error;
    return { verdicts: [], obstacle: (error as Error).message.split('\n')[0]! };
  }
}

/**
 * Pairs each fresh verdict with a stored verdict of the same checker, preferably one that agrees. Leftover stored
 * verdicts are `unpaired`.
 */
function pairVerdicts(
  fresh: readonly Verdict[],
  stored: readonly Verdict[],
): { readonly pairs: readonly (readonly [Verdict, Verdict | undefined])[]; readonly unpaired: Verdict[] } {
  const unpaired = [...stored];
  const pairs = fresh.map((verdict) => {
    const sameChecker = unpaired.filter(({ checker }) => checker === verdict.checker);
    const old = sameChecker.findLast(({ valid }) => valid === verdict.valid) ?? sameChecker.at(-1);
    if (old !== undefined) unpaired.splice(unpaired.indexOf(old), 1);
    return [verdict, old] as const;
  });
  return { pairs, unpaired };
}

/**
 * Merges fresh and stored verdicts on the same history. If they agree, the stored verdict is kept, since it may have
 * details from the run's world. With `isPartial`, the history is only part of the evidence, so a fresh verdict counts
 * only if it turns a pass into a violation.
 */
function mergeVerdicts(fresh: readonly Verdict[], stored: readonly Verdict[], isPartial: boolean): Verdict[] {
  const { pairs, unpaired } = pairVerdicts(fresh, stored);
  const chosen = pairs.flatMap(([verdict, old]) => {
    const isNewViolation = verdict.valid === false && (old?.valid ?? true) === true;
    return (isPartial ? isNewViolation : verdict.valid !== old?.valid) ? verdict : (old ?? []);
  });
  return isPartial ? [...unpaired, ...chosen] : [...chosen, ...unpaired];
}

/**
 * Returns an `unknown` verdict if the run did not finish, or if its history has changed and some stored verdicts cannot
 * be recomputed.
 */
function unverified(run: RecordedRun, fresh: readonly Verdict[]): Verdict[] {
  const stale = [...new Set(pairVerdicts(fresh, run.verdicts).unpaired.map(({ checker }) => checker))];
  if (run.record !== undefined && stale.length === 0 && fresh.length > 0) return [];
  const reason =
    run.record === undefined
      ? `the run did not finish, so only a part of it was checked${run.reason === undefined ? '' : `: ${run.reason}`}`
      : `the stored verdicts of ${stale.join(', ')} are about another history, and cannot be computed again`;
  return [{ checker: 'run', valid: 'unknown', anomalies: [], counts: {}, vacuous: [], reason }];
}

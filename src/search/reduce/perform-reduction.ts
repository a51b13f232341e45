import { join } from 'node:path';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { type Cause, ownKeyOf } from '../../findings/cause.ts';
import type { Reduction } from '../../findings/finding.ts';
import type { Findings } from '../../findings/findings.ts';
import type { RunSummary } from '../../findings/run-summary.ts';
import { keepRecipe, keepSymptom } from '../../run/stored-runs/recipe-spec.ts';
import { resolveStoredSpec } from '../../run/stored-runs/resolve-stored-spec.ts';
import { isFile } from '../../store/plain-file.ts';
import { SPEC_FILE } from '../../store/run-folder.ts';
import type { Store } from '../../store/store.ts';
import type { Chunk, Executor, RunReport, WholeRun } from '../executor/chunk.ts';
import { reduce } from './reduce.ts';
import type { ReductionQueue, Waiting } from './reduction-queue.ts';
import type { TrialEnd } from './script-trials.ts';
import { shrinkFinding } from './shrink-finding.ts';

/** The campaign in which a reduction runs. */
export interface ReductionContext {
  readonly findings: Findings;
  readonly queue: ReductionQueue;
  readonly store: Store;
  readonly executor: Executor;
  /** How many trials may run at once. */
  readonly width: number;
  /** Whether the campaign will make no more runs, so that the reduction takes no time from them. */
  readonly isFinal: boolean;
  isStopped(): boolean;
  isOverdue(): boolean;
  /** Receives each stored trial that has shown a symptom which no run of the campaign has. */
  onOtherFailure?(report: RunReport, chunk: Chunk): void;
}

/**
 * Judges a failure, and reduces it if it is new. A new finding is then shrunk with what is left of the reductions' share, and stored.
 * Resolves to undefined if the campaign has stopped before a result.
 */
export async function performReduction(
  { test, cause, line, whole: inMemory }: Waiting,
  context: ReductionContext,
): Promise<Reduction | undefined> {
  const { findings, queue, store, executor, width, isFinal, isStopped } = context;
  const of = findings.caseOf(cause);
  const lines = new WeakMap<WholeRun, RunSummary>();
  let took = 0;
  const chunkOf = (spec: TestSpec): Chunk => {
    return { testId: line.testId, spec, seeds: [spec.seed], untilInvalid: false, isUrgent: true };
  };
  const performOnce = async (spec: TestSpec | undefined, skipsSnapshots: boolean): Promise<TrialEnd> => {
    if (spec === undefined || isStopped()) return 'no verdict';
    const [report] = await executor.perform({ ...chunkOf(spec), skipsSnapshots, skipsConfirmation: true });
    took += Math.round(report?.took ?? 0);
    queue.spent += Math.round(report?.took ?? 0);
    if (report?.line.valid !== false || report.whole === undefined)
      return report?.line.valid === true ? 'passed' : 'no verdict';
    lines.set(report.whole, report.line);
    return report.whole;
  };
  const perform = (spec: TestSpec) => performOnce(spec, false);
  /** Repeats a run from time zero, which also yields its logs. Resolves to undefined if the result differs. */
  const repeat = async (spec: TestSpec | undefined, fingerprint: string | undefined) => {
    const run = await performOnce(spec, true);
    return typeof run !== 'string' && run.outcome.fingerprint === fingerprint ? run : undefined;
  };
  const confirm = async (trial: WholeRun) =>
    lines.get(trial)?.isFromSnapshot ? repeat(trial.outcome.spec, trial.outcome.fingerprint) : trial;
  const whole = inMemory ?? (await repeat(await storedSpec(store, line.run!), line.fingerprint));
  if (whole === undefined) return isStopped() ? undefined : { of, took, isUndecided: true };

  let originalRun = line.run;
  const keep = (run: WholeRun, suffix: string) => {
    originalRun ??= store.keep(whole.outcome, whole.history, { logs: whole.logs });
    if (run === whole) return originalRun;
    const id = store.keep(run.outcome, run.history, { logs: run.logs, suffix });
    keepRecipe(store, originalRun, id);
    return id;
  };
  const reportOthers = async (trial: WholeRun, others: readonly Cause[]) => {
    const causes = others.filter((other) => !findings.hasSymptomOf(other));
    const run = causes.length > 0 && context.onOtherFailure && (await confirm(trial));
    if (!run) return;
    const found = { ...lines.get(run)!, causes, run: keep(run, 'while-reducing') };
    context.onOtherFailure!({ line: found, whole: run, took: 0 }, chunkOf(run.outcome.spec));
  };
  let reporting = Promise.resolve();
  let isOver = false;
  const failing = { test, cause, whole };
  const reduced = await reduce(failing, queue.knownFor(cause), {
    width,
    perform: async (spec) =>
      (isOver ||= !isFinal && !queue.mustFinish && queue.isOutOfTime(cause)) ? 'no verdict' : perform(spec),
    isOver: () => isOver || isStopped(),
    onOtherCauses: (trial, others) => {
      reporting = reporting.then(() => reportOthers(trial, others));
      // The error is thrown after the reduction.
      reporting.catch(() => {});
    },
  });
  await reporting;
  const { whole: _, ...result } = reduced;
  // Skipped trials look like passes. After an interruption, the resumed campaign can do better.
  if (isStopped() && (result.cause === undefined || !context.isOverdue())) return undefined;
  if (result.cause === undefined) return { of, ...result, took };

  const isOutOfTime = () => isStopped() || context.isOverdue() || (!isFinal && queue.exceeds('usual'));
  const isShrinkable = reduced.whole !== whole && !isOver && isNew({ of, ...result }, findings);
  const smallest = isShrinkable
    ? await shrinkFinding(
        failing,
        { cause: result.cause, whole: reduced.whole },
        result.files,
        perform,
        isOutOfTime,
      )
    : reduced;
  const confirmed = await confirm(smallest.whole);
  const small = confirmed ? { ...smallest, whole: confirmed } : { cause: result.cause, whole };
  const run = keep(small.whole, 'reduced');
  if (small.whole !== whole) keepSymptom(store, run, ownKeyOf(result.cause));
  return {
    of,
    ...result,
    cause: small.cause as Cause,
    took,
    original: { ...line, run: originalRun },
    system: test.spec.system,
    run,
    events: small.whole.outcome.counts.events ?? 0,
    fingerprint: small.whole.outcome.fingerprint,
    ...(confirmed && smallest.whole !== reduced.whole && { isShrunk: true }),
  };
}

/** Whether a reduction leads to a finding that is not known, and to which no earlier reduction has led. */
function isNew(reduction: Reduction, { known, reductions }: Findings): boolean {
  const id = known.findingOf(reduction);
  return (
    !known.entry(id) && ![...reductions.values()].some((one) => one.cause && known.findingOf(one) === id)
  );
}

/** The spec of a stored run; undefined if the user has deleted it. */
async function storedSpec(store: Store, run: string): Promise<TestSpec | undefined> {
  const file = join(store.folderOf(run), SPEC_FILE);
  return isFile(file) ? (await resolveStoredSpec(file)).spec : undefined;
}

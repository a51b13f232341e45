import { OUTCOME_EVENT, type TrialOutcome, UNAVAILABLE_EVENT } from '../../../checkers/serial/outcome.ts';
import { lastValueOf, serialVerdict } from '../../../checkers/serial/serial.ts';
import { UsageError } from '../../core/errors/usage-error.ts';
import type { TestResult } from '../../core/function-test/run/task.ts';
import { acceptedPaths } from '../../core/spec/accept.ts';
import type { FunctionTest } from '../../core/spec/resolve-function-test.ts';
import type { Counts, TestWorld } from '../../core/world/function-tests.ts';
import { DEFAULT_RECOVERY_TIME, type Interleaving } from '../../core/world/interleaving.ts';
import { isRealWorld } from '../../worlds/hosts/real-time/providers.ts';
import { runInRealTime } from '../../worlds/hosts/real-time/run-in-real-time.ts';
import type { SnapshotUse } from '../../worlds/hosts/worker-process/protocol.ts';
import type { WorkerListeners } from '../../worlds/hosts/worker-process/run-in-worker.ts';
import { sabotageOf } from '../mutants/sabotage-of.ts';
import { performRedacted, secretsOf } from '../secrets/redacted-run.ts';
import { runWithSnapshots } from '../snapshots/function-tests/run-function-test.ts';
import { snapshotUseOf } from '../snapshots/use.ts';
import type { TrialInputs } from '../trials/explain.ts';
import { prepareTrial, withEvent, withInputs } from '../trials/inputs.ts';
import { findSourceLines } from '../trials/source-lines/find-source-lines.ts';
import type { PerformRun } from '../trials/trial-runner.ts';

export interface FunctionTestListeners extends WorkerListeners {
  readonly snapshots?: SnapshotUse | undefined;
  /** The inputs of a trial, if they are known. Otherwise further runs obtain them first. */
  readonly trialInputs?: TrialInputs | undefined;
}

/** Runs a function test in a separate process, and redacts its secrets. */
export function performFunctionTest(
  test: FunctionTest,
  listeners: FunctionTestListeners,
): Promise<TestResult> {
  return performRedacted(test.spec, listeners, (spec, redacting) =>
    performWithSecrets({ ...test, spec }, redacting),
  );
}

async function performWithSecrets(test: FunctionTest, listeners: FunctionTestListeners): Promise<TestResult> {
  const { trial } = test.spec;
  if (trial === undefined) return performOnce(test, listeners);
  const inputs =
    listeners.trialInputs ??
    (await prepareTrial(trial, interleavedRunsOf(test, listeners.signal, listeners.onSecrets), {
      acceptedPaths: acceptedPaths(test.spec.accept),
      recoveryTime: test.declared.recoveryTime ?? DEFAULT_RECOVERY_TIME,
    }));
  if (typeof inputs === 'string')
    return withEvent(await performOnce(test, listeners), UNAVAILABLE_EVENT, inputs, listeners.onEvent);
  const interleaving = { trial: inputs.trial ?? trial, survey: inputs.survey };
  const result = withInputs(await performOnce(test, listeners, interleaving), inputs, listeners.onEvent);
  const isWanted = listeners.halt === undefined;
  if (!isWanted || serialVerdict(result.history, acceptedPaths(test.spec.accept)).anomalies.length === 0)
    return result;
  const { calls } = lastValueOf<TrialOutcome>(result.history, OUTCOME_EVENT)!;
  const perform = interleavedRunsOf(test, listeners.signal);
  return { ...result, callDetails: await findSourceLines({ ...result, ...interleaving, calls }, perform) };
}

/** Returns the function that performs the runs of a search of interleavings. Their results are not redacted. */
export function interleavedRunsOf(
  test: FunctionTest,
  signal: AbortSignal | undefined,
  onSecrets?: WorkerListeners['onSecrets'],
): PerformRun {
  const snapshots = snapshotUseOf(test, true);
  let { spec } = test;
  return async (interleaving) => {
    signal?.throwIfAborted();
    if (interleaving.hasOtherSeed) {
      const { sharedStarts: _, ...own } = spec;
      const other = { ...own, seed: `${spec.seed}~` };
      return performOnce({ ...test, spec: other }, { signal, snapshots }, interleaving);
    }
    const result = await performOnce({ ...test, spec }, { signal, snapshots }, interleaving);
    onSecrets?.(secretsOf(spec, result.variables));
    if (result.sharedStarts !== undefined) spec = { ...spec, sharedStarts: result.sharedStarts };
    // Name the traced programs, since a run that restarts to trace one cannot use snapshots.
    if (spec.traced === 'as needed' && result.traced !== undefined) spec = { ...spec, traced: result.traced };
    return result;
  };
}

async function performOnce(
  { spec, declared, file }: FunctionTest,
  listeners: FunctionTestListeners,
  interleaving?: Interleaving,
): Promise<TestResult> {
  const { name: test, date, timeZone, fileSystem } = declared;
  const world = spec.world as TestWorld;
  const parameters = spec.systemParameters as Counts;
  const task = {
    ...spec,
    file: file.file,
    test,
    world,
    parameters,
    date,
    fileSystem: spec.fileSystem ?? fileSystem,
    wantsCrashPoints: declared.crashPoints !== undefined,
    slowStart: declared.slowStart,
    sabotage: sabotageOf(spec),
    interleaving,
  };
  const result = await (isRealWorld(world)
    ? runInRealTime(task, world, listeners, timeZone)
    : runWithSnapshots(task, listeners, timeZone, listeners.snapshots));
  if (result.mistake !== undefined) throw new UsageError(result.mistake);
  return result;
}

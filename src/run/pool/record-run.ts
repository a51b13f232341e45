import { encodeHistory } from '../../../histories/encode.ts';
import { InvariantError } from '../../core/faults/invariant.ts';
import type { TestResult } from '../../core/function-test/run/task.ts';
import type { Outcome } from '../../core/spec/outcome.ts';
import { type ResolvedSpec, resolveSpec } from '../../core/spec/resolve.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { LONG_STALL, type Stall } from '../../core/watchdog/hang.ts';
import type { Seed } from '../../core/world/random.ts';
import { isSimulated } from '../../core/world/world.ts';
import { summarizeFindings, summarizeVerdicts } from '../../report/record/judged.ts';
import type { Store } from '../../store/store.ts';
import { behavioursOf } from '../judging/behaviours.ts';
import { countServed, loadDurationOf, restartMilestonesIn } from '../judging/evidence.ts';
import { judge, type UnjudgedRun } from '../judging/judge.ts';
import { judgeInThread } from '../judging/judge-in-thread.ts';
import { runCoverageOf } from '../judging/run-coverage.ts';
import { observeMutant } from '../mutants/observe-mutant.ts';
import { withRepetition } from '../perform/cpu/cpu-profile.ts';
import { blameOf, describeError } from '../perform/describe-error.ts';
import { timeLimitBeyond } from '../perform/early-cutoff.ts';
import { performTest } from '../perform/perform-test.ts';
import { confirmedOutcome, seenFromSnapshot } from '../snapshots/confirm.ts';
import { snapshotUseOf } from '../snapshots/use.ts';
import { registryWith } from '../user-files/registry-with.ts';
import { Recorder } from './recorder.ts';
import { ReturnedLogs } from './returned-logs.ts';
import { ProgressMeter } from './run-progress.ts';
import {
  isAborted,
  isInvalid,
  JUDGING,
  type RunResult,
  type RunTask,
  STALLED,
  type StoppedRun,
  timeLeftOf,
} from './run-task.ts';
import { beginConcluding, watchStop } from './watch-stop.ts';

/** Performs and judges one run, and stores it according to `task.keep`. An exception becomes a `crashed` result. */
export async function recordRun(seed: Seed, task: RunTask, store: Store): Promise<RunResult> {
  const { unconfirmed } = task;
  // Real-time runs cannot be replayed, so they are always stored.
  const repeatable = isSimulated(task.spec.world);
  // A sabotaged run is never stored, because its failure is not a bug in the system.
  const isMutant = task.spec.sabotage !== undefined;
  const keep = repeatable || task.keep === 'brought' ? task.keep : 'all';
  const recorder = new Recorder(store, isMutant ? 'brought' : keep);
  const began = performance.now();
  let logs: ReturnedLogs | undefined;
  let stall: Stall | undefined;
  const prefix = new AbortController();
  const stoppedRun = (): StoppedRun => ({
    state: 'stopped',
    seed,
    run: recorder.run,
    ...(stall && { stall, logs: logs?.read() }),
  });
  const onStall = (current: Stall | null): void => {
    stall = current ?? undefined;
    Atomics.store(task.signs, STALLED, stall?.cpuTime ?? 0);
  };
  try {
    const registry = await registryWith(task.spec);
    let resolved = resolveSpec({ ...task.spec, seed }, registry);
    recorder.begin(resolved.spec);
    const meter = new ProgressMeter(task.meter);
    // `keep: 'all'` stores the servers' logs, which a snapshot lacks, so it rules out snapshots.
    const snapshots =
      unconfirmed !== undefined || task.skipsSnapshots || keep === 'all'
        ? undefined
        : snapshotUseOf(resolved, task.isTrial === true, task.lastSeed ?? task.seeds.at(-1));
    const reportsEvents = resolved.kind === 'system' && (snapshots === undefined || snapshots === 'none');
    const watch = watchStop(resolved, task, { recorder, meter, prefix });
    meter.begin(resolved.spec.timeLimit, unconfirmed ? 'repeating' : reportsEvents ? 'starting' : 'running');
    const storesLogs = keep === 'failures' && !isMutant;
    const wantsLogs =
      (task.bringsLogs === true || storesLogs) && resolved.kind === 'system' && resolved.servers;
    if (wantsLogs && reportsEvents) logs = new ReturnedLogs();
    const folder = logs?.folder ?? recorder.path;
    const performed = await performTest(resolved, {
      ...watch.listeners,
      folder,
      snapshots,
      maxTime: unconfirmed === undefined ? timeLeftOf(task) : undefined,
      costLimit: unconfirmed === undefined ? task.costLimit : undefined,
      onStall,
      trialInputs: task.trialInputs,
    }).finally(watch.end);
    if (watch.stopped()) return stoppedRun();
    onStall(null);
    beginConcluding(task);
    if (meter.progress.phase !== 'repeating') meter.enter('checking');
    const { history, timeLimit } = performed;
    if (timeLimit !== undefined) resolved = resolveSpec({ ...resolved.spec, timeLimit }, registry);
    const { outcome: judgedOutcome, ...mutation } = observeMutant(
      await judgeWatched(resolved, performed, task),
      performed,
    );
    const outcome = unconfirmed === undefined ? judgedOutcome : confirmedOutcome(judgedOutcome, unconfirmed);
    const { crash, isFromSnapshot } = performed;
    // Complete logs are not worth the cost of repeating a livelock.
    const readLogs = (maxBytes?: number) => logs?.read(maxBytes) ?? performed.logs;
    const asPerformed = { ...task, spec: { ...task.spec, ...(timeLimit && { timeLimit }) } };
    const repeat = async (settings: Partial<TestSpec>): Promise<RunResult> => {
      const spent = performance.now() - began;
      const spec = { ...asPerformed.spec, ...settings };
      const unlimited = { ...task, spec, maxTime: undefined, costLimit: undefined, skipsSnapshots: true };
      const whole = await recordRun(seed, unlimited, store);
      if (whole.state !== 'judged') return whole;
      const isShortened = spec.timeLimit !== task.spec.timeLimit;
      return { ...whole, took: whole.took + spent, ...(isShortened && { isShortened }) };
    };
    // A prefix never gets a verdict. Only a complete run replays, and its end may explain what looks like a violation now.
    if (prefix.signal.aborted) {
      if (outcome.valid !== false) return stoppedRun();
      const whole = await repeat(endingEarly(resolved, performed));
      return whole.state === 'judged' && !isInvalid(whole) ? stoppedRun() : whole;
    }
    if (performed.isTooCostly) {
      if (outcome.valid === false) return await repeat({});
      const excessiveCost = performance.now() - began;
      return { ...stoppedRun(), excessiveCost, counts: outcome.counts, cpu: performed.cpu, logs: readLogs() };
    }
    const lacksLogs = wantsLogs && logs === undefined && performed.logs === undefined;
    const isDeferred = task.isTrial || (task.skipsConfirmation && isFromSnapshot);
    if ((isFromSnapshot || lacksLogs) && outcome.valid !== true && !isDeferred) {
      const repeated = await recordRun(seed, { ...asPerformed, unconfirmed: outcome }, store);
      const isProfiled = repeated.state === 'judged' && performed.cpu !== undefined;
      return isProfiled ? { ...repeated, cpu: withRepetition(performed.cpu, repeated.cpu) } : repeated;
    }
    const took = performance.now() - began;
    // Discard the coverage of a failing run, because branches from it would only repeat the failure.
    const seen = outcome.valid === false ? undefined : runCoverageOf(performed, resolved.spec);
    const printed = seed === task.spec.seed || outcome.valid !== true ? performed.printed : undefined;
    const common = {
      state: 'judged',
      seed,
      outcome,
      took,
      seen,
      ...(resolved.kind === 'system'
        ? {
            served: countServed(history),
            afterRestart: restartMilestonesIn(history),
            loadLength: { clients: loadDurationOf(history) },
          }
        : {
            afterRestart: (performed as TestResult).afterRestart,
            loadLength: (performed as TestResult).loadLength,
          }),
      sites: performed.sites,
      ...(performed.cpu && { cpu: performed.cpu }),
      ...(wantsLogs && task.bringsLogs && behavioursOf(history, readLogs())),
      ...(timeLimit !== undefined && { isShortened: true as const }),
      printed,
      crash,
      isFromSnapshot,
      ...mutation,
    } as const;
    if (task.keep === 'brought') {
      const attachments =
        outcome.valid === true && repeatable && !task.bringsHistory
          ? {}
          : {
              history: encodeHistory(history),
              thrown: (performed as Partial<TestResult>).thrown,
              logs: readLogs(),
            };
      const judged = summarizeFindings(outcome.verdicts, [], { crashes: [], output: {}, injected: {} });
      return { ...common, ...attachments, judged, run: undefined, notKept: undefined };
    }
    if (resolved.kind === 'function') recorder.addLogs(performed.logs ?? {});
    if (!isMutant) recorder.finish(outcome, history, readLogs);
    const judged = summarizeVerdicts(outcome.verdicts, history);
    return { ...common, judged, run: recorder.run, notKept: recorder.problem };
  } catch (error) {
    const isStopped = isAborted(task.signs) || prefix.signal.aborted;
    if (isStopped && !(error instanceof InvariantError)) return stoppedRun();
    const message =
      describeError(error) + (unconfirmed === undefined ? '' : `\n${seenFromSnapshot(unconfirmed)}`);
    recorder.fail(message);
    return {
      state: 'crashed',
      seed,
      error: message,
      blame: blameOf(error),
      ...(logs && { logs: logs.read() }),
      run: recorder.run,
      ...((stall?.cpuTime ?? 0) >= LONG_STALL && { isHang: true }),
    };
  } finally {
    onStall(null);
    recorder.close();
    logs?.remove();
  }
}

/**
 * Returns the settings that end a run soon after the violation in its prefix. A function test controls its own length, so it ends at
 * the violation. Any other run ends its workload after the prefix, and still makes its final reads.
 */
function endingEarly({ kind, spec }: ResolvedSpec, prefix: UnjudgedRun): Partial<TestSpec> {
  if (kind === 'function') return { failFast: true };
  const timeLimit = timeLimitBeyond(prefix.counts.nanos! - (prefix.readyAt ?? 0));
  return timeLimit < spec.timeLimit ? { timeLimit } : {};
}

/**
 * Judges a run with the `JUDGING` flag set. A real-time run cannot be replayed, so it is judged in a separate thread, where
 * a crashing checker cannot destroy it.
 */
async function judgeWatched(
  resolved: ResolvedSpec,
  performed: UnjudgedRun,
  { signs, apart }: RunTask,
): Promise<Outcome> {
  Atomics.store(signs, JUDGING, 1);
  const inThread = apart || !isSimulated(resolved.spec.world);
  try {
    return inThread ? await judgeInThread(resolved, performed) : judge(resolved, performed);
  } finally {
    Atomics.store(signs, JUDGING, 0);
  }
}

import { encodeHistory } from '../../../histories/encode.ts';
import { InvariantError } from '../../core/faults/invariant.ts';
import type { Outcome } from '../../core/spec/outcome.ts';
import { type ResolvedSpec, resolveSpec } from '../../core/spec/resolve.ts';
import type { Seed } from '../../core/world/random.ts';
import { isSimulated } from '../../core/world/world.ts';
import { judgedOf, judgedWith } from '../../report/record/judged.ts';
import type { Store } from '../../store/store.ts';
import { seenIn } from '../explore/seen.ts';
import { judge, type Performed } from '../judging/judge.ts';
import { judgeInThread } from '../judging/judge-in-thread.ts';
import { observeMutant } from '../mutate/observe-mutant.ts';
import { blameOf, describeError } from '../perform/describe-error.ts';
import { type PerformListeners, performTest } from '../perform/perform-test.ts';
import { confirmedOutcome, seenFromSnapshot } from '../snapshots/confirm.ts';
import { snapshotUseOf } from '../snapshots/use.ts';
import { registryWith } from '../user-files/registry-with.ts';
import { BroughtLogs } from './brought-logs.ts';
import { Recorder } from './recorder.ts';
import { HEARTBEAT, isStopped, JUDGING, type RunResult, type RunTask } from './run-task.ts';

/**
 * Performs one run, judges it and keeps it as the task asks. A run that throws is a result too. `unconfirmed`: the outcome from a snapshot
 * that this run must repeat from time zero.
 */
export async function recordRun(
  seed: Seed,
  task: RunTask,
  store: Store,
  unconfirmed?: Outcome,
): Promise<RunResult> {
  // No run in the real world can be repeated, so each is kept.
  const repeatable = isSimulated(task.spec.world);
  // A sabotaged run is never stored: its failure is no failure of the system.
  const isMutant = task.spec.sabotage !== undefined;
  const keep = repeatable || task.keep === 'brought' ? task.keep : 'all';
  const recorder = new Recorder(store, isMutant ? 'brought' : keep);
  const began = performance.now();
  let logs: BroughtLogs | undefined;
  try {
    const resolved = resolveSpec({ ...task.spec, seed }, await registryWith(task.spec));
    recorder.begin(resolved.spec);
    const watch = watchStop(resolved, task, recorder);
    // A run that is kept while it goes on also stores the logs of its servers, which a snapshot lacks.
    const snapshots =
      unconfirmed !== undefined || task.skipsSnapshots || keep === 'all'
        ? undefined
        : snapshotUseOf(resolved, task.isTrial === true);
    const wantsLogs = task.bringsLogs === true && resolved.kind === 'system' && resolved.servers;
    if (wantsLogs && snapshots === undefined) logs = new BroughtLogs();
    const folder = logs?.folder ?? recorder.path;
    const performed = await performTest(resolved, { ...watch.listeners, folder, snapshots }).finally(
      watch.end,
    );
    if (watch.stopped()) return { state: 'stopped', seed, run: recorder.run };
    const { history } = performed;
    const { outcome: own, ...mutation } = observeMutant(
      await judgeWatched(resolved, performed, task),
      performed,
    );
    const outcome = unconfirmed === undefined ? own : confirmedOutcome(own, unconfirmed);
    const { crash, isFromSnapshot } = performed;
    const lacksLogs = wantsLogs && logs === undefined && outcome.valid === false;
    if ((isFromSnapshot || lacksLogs) && outcome.valid !== true && !task.isTrial)
      return await recordRun(seed, task, store, outcome);
    const took = performance.now() - began;
    // A failing run would fail again in the same way, wherever it is entered.
    const seen = outcome.valid === false ? undefined : seenIn(performed, resolved.spec);
    const printed = seed === task.spec.seed ? performed.printed : undefined;
    const ended = {
      state: 'judged',
      seed,
      outcome,
      took,
      seen,
      sites: performed.sites,
      printed,
      crash,
      isFromSnapshot,
      ...mutation,
    } as const;
    if (task.keep === 'brought') {
      const whole =
        outcome.valid === true && repeatable ? {} : { history: encodeHistory(history), logs: logs?.read() };
      const judged = judgedWith(outcome.verdicts, [], { crashes: [], output: {}, injected: {} });
      return { ...ended, ...whole, judged, run: undefined, notKept: undefined };
    }
    if (!isMutant) recorder.finish(outcome, history);
    const judged = judgedOf(outcome.verdicts, history);
    return { ...ended, judged, run: recorder.run, notKept: recorder.problem };
  } catch (error) {
    if (isStopped(task.signs) && !(error instanceof InvariantError))
      return { state: 'stopped', seed, run: recorder.run };
    const why =
      describeError(error) + (unconfirmed === undefined ? '' : `\n${seenFromSnapshot(unconfirmed)}`);
    recorder.fail(why);
    return { state: 'crashed', seed, error: why, blame: blameOf(error), run: recorder.run };
  } finally {
    recorder.close();
    logs?.remove();
  }
}

/** Judges a run, and shows the pool that it came so far. A run that can't be repeated must not be lost with the thread. */
async function judgeWatched(
  resolved: ResolvedSpec,
  performed: Performed,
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

/** Listeners that record a run, and end it when the pool asks for that. */
interface StopWatch {
  readonly listeners: PerformListeners;
  /** Whether the run was ended so. */
  stopped(): boolean;
  end(): void;
}

/** How often it is looked whether the pool wants an end, ms. */
const LOOK_EVERY = 100;

function watchStop(resolved: ResolvedSpec, { signs }: RunTask, recorder: Recorder): StopWatch {
  let stopped = false;
  const controller = new AbortController();
  // For long there may be no event at which the run could stop.
  const timer = blocksThread(resolved)
    ? undefined
    : setInterval(() => isStopped(signs) && controller.abort(), LOOK_EVERY);
  return {
    listeners: {
      signal: controller.signal,
      onRestart: () => recorder.restart(),
      onEvent(op) {
        // What follows a stop is no part of the run that a replay repeats.
        if (stopped) return;
        recorder.append(op);
        Atomics.add(signs, HEARTBEAT, 1);
        if (!isStopped(signs)) return;
        stopped = true;
        return 'stop';
      },
    },
    stopped: () => stopped,
    end: () => clearInterval(timer),
  };
}

/** Whether no timer of this thread fires until the run is over. */
function blocksThread(resolved: ResolvedSpec): boolean {
  return resolved.kind === 'system' && isSimulated(resolved.spec.world) && !resolved.servers;
}

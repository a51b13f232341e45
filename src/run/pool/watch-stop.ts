import type { ResolvedSpec } from '../../core/spec/resolve.ts';
import { isSimulated } from '../../core/world/world.ts';
import type { PerformListeners } from '../perform/perform-test.ts';
import type { Recorder } from './recorder.ts';
import type { ProgressMeter } from './run-progress.ts';
import { CONCLUDING, HEARTBEAT, isAborted, type RunTask, STALLED, STOP, STOP_LEVELS } from './run-task.ts';

/** How often the `STOP` flag is polled, in ms. */
const POLL_INTERVAL = 100;

/** How long a run in a worker process gets to return its prefix, in ms. */
const PREFIX_GRACE = 10_000;

interface StopWatchOptions {
  readonly recorder: Recorder;
  readonly meter: ProgressMeter;
  /** The watch aborts it when it asks the run for its prefix. */
  readonly prefix: AbortController;
}

/** Listeners that record a run, and stop it when the pool sets the `STOP` flag. */
interface StopWatch {
  readonly listeners: PerformListeners;
  /** Whether the run was stopped at an event, so that its results are lost. */
  stopped(): boolean;
  end(): void;
}

/** Lets a run reach its verdict after the end of a budget. A search reports its own unconfirmed failures, so its runs need not. */
export function beginConcluding({ signs, isTrial, unconfirmed }: RunTask): void {
  if (!isTrial && unconfirmed === undefined) Atomics.store(signs, CONCLUDING, 1);
}

/** Watches the `STOP` flag for a run. At the level `finish`, a run in virtual time is asked for its prefix instead of being aborted. */
export function watchStop(
  resolved: ResolvedSpec,
  task: RunTask,
  { recorder, meter, prefix }: StopWatchOptions,
): StopWatch {
  const { signs } = task;
  let stopped = false;
  let deadline = Number.POSITIVE_INFINITY;
  const mustAbort = (): boolean => {
    const isBudgetOver = isAborted(signs) && Atomics.load(signs, STOP) === STOP_LEVELS.finish;
    if (isBudgetOver && isSimulated(resolved.spec.world)) {
      beginConcluding(task);
      if (isAborted(signs)) return true;
      deadline = performance.now() + PREFIX_GRACE;
      prefix.abort();
    }
    if (!prefix.signal.aborted) return isAborted(signs);
    // A run that computes without progress cannot notice the request.
    return isAborted(signs) || Atomics.load(signs, STALLED) > 0 || performance.now() > deadline;
  };
  const controller = new AbortController();
  // Also poll the flag, because a run may go a long time without an event.
  const timer = blocksThread(resolved)
    ? undefined
    : setInterval(() => mustAbort() && controller.abort(), POLL_INTERVAL);
  const heartbeat = (): 'stop' | undefined => {
    Atomics.add(signs, HEARTBEAT, 1);
    stopped ||= mustAbort();
    return stopped ? 'stop' : undefined;
  };
  return {
    listeners: {
      signal: controller.signal,
      prefixSignal: prefix.signal,
      onRestart: () => recorder.restart(),
      onEvent(op) {
        // Ignore events after a stop, because a replay would not reproduce them.
        if (stopped || prefix.signal.aborted) return;
        recorder.append(op);
        meter.onEvent(op);
        return heartbeat();
      },
      onRepetition() {
        beginConcluding(task);
        meter.enter('repeating');
        return heartbeat();
      },
    },
    stopped: () => stopped,
    end: () => clearInterval(timer),
  };
}

/** Whether the run blocks this thread's event loop until it ends. */
function blocksThread(resolved: ResolvedSpec): boolean {
  return resolved.kind === 'system' && isSimulated(resolved.spec.world) && !resolved.servers;
}

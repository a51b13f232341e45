import { isAnyAtWork, usedByThread } from './cpu-time.ts';

/**
 * The kinds of hang. `computes`: the thread uses CPU time without progress. `waits`: the thread and all child processes are idle.
 * Elapsed real time is not a criterion, since healthy work can take arbitrarily long on a busy or suspended machine.
 */
export type Standstill = 'computes' | 'waits';

/** CPU time (ms) that a thread may use without progress. Loading a large program takes part of it. */
const MAX_CPU_TIME = 60_000;
/** CPU time (ms) that a checker may use, far more than any checker needs within its budget. */
export const CHECKS_FOR = 1_200_000;

/** CPU time without progress after which a notice names the busy program, ms. */
export const BUSY_AFTER = 10_000;

/** The polling interval (ms), and the number of consecutive idle polls that count as a hang. */
const POLL_INTERVAL = 1_000;
const MAX_IDLE_POLLS = 600;

export interface WatchedThread {
  /** The thread's TID (`threadNumber`). */
  number(): number;
  /** A number that changes whenever the thread makes progress; null while it has nothing to do. */
  progress(): number | null;
  /** Whether the thread is running a checker, which may take long. */
  isChecking?(): boolean;
  /** Called once if the thread computes for `BUSY_AFTER` without progress, outside checkers. */
  onBusy?(): void;
  /** CPU time (ms) without progress that counts as a hang, outside checkers. Default: one minute. */
  readonly patience?: number | undefined;
}

/** Polls a thread of this process, and calls `onStandstill` if it hangs. Returns a function that stops the polling. */
export function watchThread(
  { number, progress, isChecking, onBusy, patience = MAX_CPU_TIME }: WatchedThread,
  onStandstill: (kind: Standstill) => void,
): () => void {
  let lastProgress: number | null = null;
  let cpuTimeAtProgress = 0;
  let idlePolls = 0;
  let wasBusy = false;
  const poll = (): Standstill | null => {
    const now = progress();
    const cpuTime = usedByThread(number());
    if (now === null || now !== lastProgress) {
      lastProgress = now;
      cpuTimeAtProgress = cpuTime;
      idlePolls = 0;
      return null;
    }
    if (cpuTime - cpuTimeAtProgress >= (isChecking?.() ? CHECKS_FOR : patience)) return 'computes';
    if (!wasBusy && cpuTime - cpuTimeAtProgress >= BUSY_AFTER && !isChecking?.()) {
      wasBusy = true;
      onBusy?.();
    }
    idlePolls = isAnyAtWork(number()) ? 0 : idlePolls + 1;
    return idlePolls >= MAX_IDLE_POLLS ? 'waits' : null;
  };
  const timer = setInterval(
    () => {
      const kind = poll();
      if (kind === null) return;
      clearInterval(timer);
      onStandstill(kind);
    },
    Math.min(POLL_INTERVAL, patience),
  );
  return () => clearInterval(timer);
}

import { isAnyAtWork, usedByThread } from './cpu-time.ts';

/**
 * How a thread stands still: it computes, and nothing comes of it; or it waits, and no process that it has started does anything either. Real
 * time says nothing about that: on a busy machine, or one that was asleep, healthy work may take any.
 */
export type Standstill = 'computes' | 'waits';

/** Processor time that a thread may use between two signs of progress, ms. To load a large program takes a part of it. */
const COMPUTES_FOR = 60_000;
/** Processor time (ms) that a checker may use: far more than any takes within its budget. */
export const CHECKS_FOR = 1_200_000;

/** CPU time without progress after which a notice names the busy program, ms. */
export const BUSY_AFTER = 10_000;

/** How often a thread is looked at, ms, and how many looks in a row must find nobody at work. */
const LOOK_EVERY = 1_000;
const IDLE_LOOKS = 600;

export interface WatchedThread {
  /** Its number for the operating system (`threadNumber`). */
  number(): number;
  /** A number that changes whenever the thread makes progress; null while it has nothing to do. */
  progress(): number | null;
  /** Whether it is at a checker's work, which takes long. */
  isChecking?(): boolean;
  /** Called once if it computes for `BUSY_AFTER` without progress, outside checkers. */
  onBusy?(): void;
  /** Processor time without progress after which it stands still, ms, unless it is checking; default: a minute. */
  readonly patience?: number | undefined;
}

/** Looks at a thread of this process again and again, and calls back when it stands still. Returns what ends that. */
export function watchThread(
  { number, progress, isChecking, onBusy, patience = COMPUTES_FOR }: WatchedThread,
  onStandstill: (how: Standstill) => void,
): () => void {
  let seen: number | null = null;
  let usedThen = 0;
  let idle = 0;
  let wasBusy = false;
  const look = (): Standstill | null => {
    const now = progress();
    const used = usedByThread(number());
    if (now === null || now !== seen) {
      seen = now;
      usedThen = used;
      idle = 0;
      return null;
    }
    if (used - usedThen >= (isChecking?.() ? CHECKS_FOR : patience)) return 'computes';
    if (!wasBusy && used - usedThen >= BUSY_AFTER && !isChecking?.()) {
      wasBusy = true;
      onBusy?.();
    }
    idle = isAnyAtWork(number()) ? 0 : idle + 1;
    return idle >= IDLE_LOOKS ? 'waits' : null;
  };
  const timer = setInterval(
    () => {
      const how = look();
      if (how === null) return;
      clearInterval(timer);
      onStandstill(how);
    },
    Math.min(LOOK_EVERY, patience),
  );
  return () => clearInterval(timer);
}

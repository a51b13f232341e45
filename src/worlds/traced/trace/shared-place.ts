/** Where every program finds the memory that it shares with Momus: far from where Linux puts anything by itself. It begins with the monotonic time, which each look moves on that isn't free. */
export const SHARED_AT = 0x6fff_0000_0000;
export const SHARED_BYTES = 1 << 16;

/** Offset of how far the wall clock is ahead of the monotonic one, ns. */
export const AHEAD_AT = 8;

/** Offset of the number of looks at a clock that still take no time. */
export const FREE_LOOKS_AT = 2048;

/** How the vDSO treats a thread that reads a clock again and again. */
export interface ClockRules {
  /** The time that each read takes once the free ones are used up, ns. */
  readonly look: number;
  /** Whether the thread calls `sched_yield` after `READS_PER_YIELD` such reads, so that a thread for which it waits can run. */
  readonly yields: boolean;
  /** Whether a call of `time()` counts as such a read. It takes no time either way. */
  readonly countsTime: boolean;
}

export const READS_PER_YIELD = 4_000;

/**
 * The address of the shared page in every program, far from Linux's own mappings. Its first word is the monotonic time, which clock
 * reads advance.
 */
export const SHARED_PAGE_ADDRESS = 0x6fff_0000_0000;
export const SHARED_BYTES = 1 << 16;

/** Offset of the difference between the wall clock and the monotonic clock, ns. */
export const WALL_CLOCK_DELTA_OFFSET = 8;

/** Offset of the number of remaining free clock reads, which take no virtual time. */
export const FREE_READS_OFFSET = 2048;

/** How the vDSO treats a thread that reads a clock repeatedly. */
export interface ClockRules {
  /** The virtual time that each clock read takes once the free reads are used up, in ns. */
  readonly clockRead: number;
  /** Whether the thread calls `sched_yield` after `READS_PER_YIELD` timed reads, so that a thread that it waits for can run. */
  readonly yields: boolean;
  /** Whether a call of `time()` counts toward `READS_PER_YIELD`. It takes no virtual time either way. */
  readonly countsTime: boolean;
}

export const READS_PER_YIELD = 4_000;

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

/**
 * Offsets of the words with which a clock advances within a time slice. Each read of a clock adds 1 ns to that clock's lead, which
 * programs see but which is not virtual time. The other words count the reads until the next step, and hold the offsets of the leads
 * that the last two reads used.
 */
export const READ_STATE = {
  monotonicLead: 2056,
  wallLead: 2064,
  untilStep: 2072,
  last: 2080,
  beforeLast: 2088,
} as const;

/**
 * After the first `after` clock reads of a time slice, one read in `period` takes `nanos` of virtual time. That ends a calibration loop,
 * which doubles its work until two reads are a microsecond apart. The period is odd, so that the step falls between such a pair of reads.
 */
export const CLOCK_STEP = { after: 24, period: 5, nanos: 1_200 } as const;

/** After this many timed clock reads, the vDSO calls `sched_yield`, so that a thread that the caller waits for can run. `time()` counts too. */
export const READS_PER_YIELD = 4_000;

/** The thread scheduling options of a machine. */
export interface Scheduling {
  /** Whether threads are also preempted between system calls, after a random number of instructions. */
  readonly betweenInstructions?: boolean;
  /** Whether the thread with the highest priority runs first (`Priorities`). Otherwise all runnable threads advance at about the same pace. */
  readonly byPriorities?: boolean;
  /** Whether threads stall at some of their system calls (`Stalls`). */
  readonly withStalls?: boolean;
  /** The number of CPU cores that programs see. Default: 1. */
  readonly cores?: number;
}

/** Whether a run's settings are meant for finding races between threads. Most runs of a campaign have stalls, so those do not count. */
export function seeksRaces({ betweenInstructions = false, byPriorities = false }: Scheduling): boolean {
  return betweenInstructions || byPriorities;
}

/** The thread settings of a spec. */
export interface ThreadSettings {
  readonly switches?: 'instructions' | undefined;
  readonly schedule?: 'priorities' | 'stalls' | undefined;
  readonly cores?: number | undefined;
}

/** Converts a spec's settings to scheduling options. */
export function schedulingOf({ switches, schedule, cores = 1 }: ThreadSettings): Scheduling {
  return {
    betweenInstructions: switches === 'instructions',
    byPriorities: schedule === 'priorities',
    withStalls: schedule === 'stalls',
    cores,
  };
}

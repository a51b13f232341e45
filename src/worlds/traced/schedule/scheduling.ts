/** How the threads of a machine take turns. */
export interface Scheduling {
  /** Whether threads are also switched away between two system calls, after a number of instructions that is drawn. */
  readonly betweenInstructions?: boolean;
  /** Whether the thread with the highest priority goes on (`Priorities`); else all that can run get on at about the same pace. */
  readonly byPriorities?: boolean;
}

/** The settings of a spec that are about threads. */
export interface ThreadSettings {
  readonly switches?: 'instructions' | undefined;
  readonly schedule?: 'priorities' | undefined;
}

/** The scheduling that a spec asks for. */
export function schedulingOf({ switches, schedule }: ThreadSettings): Scheduling {
  return { betweenInstructions: switches === 'instructions', byPriorities: schedule === 'priorities' };
}

import { LivelockError } from '../../../../core/errors/livelock-error.ts';
import { StartError } from '../../../../core/errors/start-error.ts';
import type { Process } from '../kernel.ts';

/** A thread that is preempted this often without a system call is in an endless loop. */
export const MAX_SPINS = 120;

/** A thread is preempted only after this many SIGXCPU signals in one time slice. The first may come just after the slice began. */
const SPINS_AFTER = 2;

/** A thread that reads the clock this often per CPU second does little else. */
const TIGHT_LOOP = 1_000_000;

/** After this many clock reads, a tight loop counts as spinning too. MySQL and MariaDB make up to 40 million to calibrate their timers. */
const MAX_READS = 50_000_000;

/**
 * Detects a time slice that does not end by itself. `ComputeLimit` decides whether its thread is preempted.
 *
 * Under `Semantics.unbrokenClockLoops`, a tight loop of clock reads advances virtual time and usually ends by itself. Its limit is a
 * number of reads instead of CPU time, so that the result does not depend on the speed of the real machine.
 */
export class SpinWatch {
  private seconds = 0;
  private reads = 0;

  /** Counts a second of CPU time, and returns whether the thread spins. `reads` counts its clock reads since its last system call. */
  onSecond(reads: number): boolean {
    const readsClock = reads - this.reads >= TIGHT_LOOP && reads < MAX_READS;
    this.reads = reads;
    return ++this.seconds >= SPINS_AFTER && !readsClock;
  }
}

/** The error that ends a run after `MAX_SPINS`. */
export function endlessLoop({ name, program, machine }: Process): StartError {
  const since = `it has made no system call for ${MAX_SPINS} s of CPU time`;
  const description = `${name} on host ${machine.id} never yields: ${since}; is there an infinite loop?`;
  return machine.runState.isBooting
    ? new StartError(description)
    : new LivelockError(machine.id, { program, description });
}

import { StartError } from '../../../../core/errors/start-error.ts';
import type { Process } from '../kernel.ts';

/** A thread that is preempted this often without a system call is in an endless loop. */
export const MAX_SPINS = 120;

/** A thread counts as spinning after this many seconds of CPU time without a system call. */
const SPINS_AFTER = 2;

/** A thread that reads the clock this often per CPU second does little else. */
const TIGHT_LOOP = 1_000_000;

/** Clock reads after which such a loop counts as spinning, too. MySQL and MariaDB make up to 40 million to calibrate their timers. */
const MAX_READS = 50_000_000;

/**
 * Decides when a thread that makes no system call is preempted. CPU time is real, so that point is not reproducible. Under `Semantics.unbrokenClockLoops`,
 * a tight loop of clock reads advances virtual time and usually ends by itself: it is measured in reads, so that the speed of the real machine does not decide.
 */
export class SpinWatch {
  private seconds = 0;
  private reads = 0;

  /** Counts a second of CPU time, and returns whether the thread spins. `reads`: its clock reads since its last system call. */
  onSecond(reads: number): boolean {
    const readsClock = reads - this.reads >= TIGHT_LOOP && reads < MAX_READS;
    this.reads = reads;
    return ++this.seconds >= SPINS_AFTER && !readsClock;
  }
}

/** The error that ends a run after `MAX_SPINS`. */
export function endlessLoop({ name, machine }: Process): StartError {
  const since = `it has made no system call for ${MAX_SPINS} s of CPU time`;
  return new StartError(`${name} on host ${machine.id} never yields: ${since}; is there an infinite loop?`);
}

import { LivelockError } from '../../../../core/errors/livelock-error.ts';
import { StartError } from '../../../../core/errors/start-error.ts';
import type { Process } from '../kernel.ts';

/** A thread that is preempted this often without a system call is in an endless loop. */
export const MAX_SPINS = 120;

/** A thread is preempted only after this many SIGXCPU signals in one time slice. The first may come just after the slice began. */
export const SPINS_AFTER = 2;

/** The error that ends a run after `MAX_SPINS`. */
export function endlessLoop({ name, program, machine }: Process): StartError {
  const since = `it has made no system call for ${MAX_SPINS} s of CPU time`;
  const description = `${name} on host ${machine.id} never yields: ${since}; is there an infinite loop?`;
  return machine.runState.isBooting
    ? new StartError(description)
    : new LivelockError(machine.id, { program, description });
}

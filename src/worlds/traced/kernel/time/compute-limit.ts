import { outside } from '../../../../core/determinism/thread-state.ts';
import { UsageError } from '../../../../core/errors/usage-error.ts';

/** Compiling a large script or hashing a password takes seconds, and several times longer on a slow or busy machine. */
const DEFAULT_SECONDS = 30;

/** The CPU seconds without a system call after which a thread is likely to be the cause of a stall. */
const LONG_COMPUTATION = 3;

/** Parses the value of `MOMUS_PREEMPT_AFTER`. Throws a `UsageError` unless it is empty or a positive number. */
function parseSeconds(given: string | undefined): number {
  if (given === undefined || given === '') return DEFAULT_SECONDS;
  if (Number(given) > 0) return Number(given);
  throw new UsageError(
    `MOMUS_PREEMPT_AFTER: expected a positive number of seconds, such as 120, but got ${JSON.stringify(given)}`,
  );
}

/**
 * Limits the CPU time for which the threads of a run may compute without a system call. A thread that computes until another thread sets
 * a flag looks like any other computation, and needs a preemption. But CPU time is real, so that preemption makes the run
 * nondeterministic. It is therefore a last resort.
 */
export class ComputeLimit {
  private seconds = parseSeconds(outside(() => process.env.MOMUS_PREEMPT_AFTER));

  /** Explains the wait for a thread that has computed this long. Undefined if the limit is not the cause of a wait. */
  adviceAfter(cpuSeconds: number): string | undefined {
    if (cpuSeconds < LONG_COMPUTATION || cpuSeconds >= this.seconds) return undefined;
    return `it is preempted after ${this.seconds} s without a system call; if it waits for another thread, set MOMUS_PREEMPT_AFTER=2 to save time`;
  }

  /** Whether to preempt a thread that has computed this long. After one preemption, waiting cannot keep the run deterministic. */
  preempts(cpuSeconds: number): boolean {
    if (cpuSeconds < this.seconds) return false;
    this.seconds = 0;
    return true;
  }
}

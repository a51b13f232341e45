import type { Nanos } from '../../../core/world/nanos.ts';
import { CallError } from '../kernel/call-error.ts';
import { ERRNO } from '../kernel/errno.ts';
import type { Thread } from '../kernel/kernel.ts';
import { type Deadline, durationOf, isTime } from '../kernel/time/clock.ts';

/** Reads a timeout from a `struct timespec`, or from a `timeval`, whose microseconds may exceed a second. Returns null for a null pointer. */
export function timeoutAt(thread: Thread, address: number, unit: 1 | 1_000 = 1): Nanos | null {
  if (address === 0) return null;
  const time = thread.copy(address, 16);
  const isInvalid = unit === 1 ? !isTime(time) : time.readBigInt64LE(0) < 0n || time.readBigInt64LE(8) < 0n;
  if (isInvalid) throw new CallError(ERRNO.EINVAL);
  return durationOf(time, unit);
}

/** Converts the call's timeout to its deadline. Null means no deadline. */
export function within(thread: Thread, timeout: Nanos | null): Deadline | null {
  return timeout === null ? null : thread.within(() => thread.process.machine.after(timeout));
}

import type { Nanos } from '../../../core/world/nanos.ts';
import { CallError } from '../kernel/call-error.ts';
import { ERRNO } from '../kernel/errno.ts';
import type { Thread } from '../kernel/kernel.ts';
import { type Deadline, durationOf, isTime } from '../kernel/time/clock.ts';

/** How long a call may take, as a `struct timespec` or `timeval` (whose microseconds may be more than a second). Null where none is given: for ever. */
export function timeoutAt(thread: Thread, address: number, unit: 1 | 1_000 = 1): Nanos | null {
  if (address === 0) return null;
  const time = thread.copy(address, 16);
  const isWrong = unit === 1 ? !isTime(time) : time.readBigInt64LE(0) < 0n || time.readBigInt64LE(8) < 0n;
  if (isWrong) throw new CallError(ERRNO.EINVAL);
  return durationOf(time, unit);
}

/** When the time of a call is up that may take so long; null: never. */
export function within(thread: Thread, timeout: Nanos | null): Deadline | null {
  return timeout === null ? null : thread.within(() => thread.process.machine.after(timeout));
}

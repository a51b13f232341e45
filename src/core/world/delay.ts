import type { Nanos } from './nanos.ts';

/** Validates a delay (ns) that a program requested. Throws a `TypeError` if it is invalid, since NaN would corrupt the event order. */
export function delayOf(delay: unknown, caller: string): Nanos {
  if (typeof delay === 'number' && delay >= 0 && Number.isFinite(delay)) return delay;
  throw new TypeError(`${caller}: ${String(delay)} is no delay; give nanoseconds from 0 on`);
}

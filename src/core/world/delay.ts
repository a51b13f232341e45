import type { Nanos } from './nanos.ts';

/** A delay that a program asked for, ns. Throws a `TypeError` for what is none: with NaN no event would ever come in its order. */
export function delayOf(delay: unknown, who: string): Nanos {
  if (typeof delay === 'number' && delay >= 0 && Number.isFinite(delay)) return delay;
  throw new TypeError(`${who}: ${String(delay)} is no delay; give nanoseconds from 0 on`);
}

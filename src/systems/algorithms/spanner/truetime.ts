import type { Nanos } from '../../../core/world/nanos.ts';
import type { NodeContext } from '../../../core/world/node-program.ts';

/** TrueTime: true time is guaranteed to lie within [earliest, latest] (Corbett et al. 2012, §3, table 1). */
export interface TrueTime {
  earliest(): Nanos;
  latest(): Nanos;
  /** Whether `t` has certainly passed. */
  after(t: Nanos): boolean;
}

/** Creates a TrueTime from a wall clock that is within `epsilon` of true time. */
export function trueTime(context: NodeContext<never>, epsilon: Nanos): TrueTime {
  return {
    earliest: () => context.wallClock() - epsilon,
    latest: () => context.wallClock() + epsilon,
    after: (t) => context.wallClock() - epsilon > t,
  };
}

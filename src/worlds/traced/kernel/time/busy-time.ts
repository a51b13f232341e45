import type { Nanos } from '../../../../core/world/nanos.ts';
import { CALL } from '../../trace/calls.ts';
import { type Outcome, WAITS } from '../kernel.ts';

/** Calls that return events, such as requests of clients. */
const EVENT_CALLS: ReadonlySet<number> = new Set([
  ...[
    CALL.epoll_wait,
    CALL.epoll_pwait,
    CALL.epoll_pwait2,
    CALL.poll,
    CALL.ppoll,
    CALL.select,
    CALL.pselect6,
  ],
]);

/** Whether a call has returned events. */
export function hasEvents(call: number, outcome: Outcome): boolean {
  return typeof outcome === 'number' && outcome > 0 && EVENT_CALLS.has(call);
}

/** After so many calls in a row each takes a microsecond longer. With each further `CALLS` of them that doubles, at most `DOUBLED` times. */
const CALLS = 10_000;
const DOUBLED = 5;
const STEP: Nanos = 1_000;

/** The second yield of a loop of clock reads takes this long, and each further one twice as long, at most `YIELD_DOUBLED` times. */
const YIELD: Nanos = 250_000;
const YIELD_DOUBLED = 4;

/** A thread yields after so many trapped instructions such as `rdtsc` without a system call, and then after every `TRAPS_PER_YIELD` more. */
const FIRST_TRAPS = 4_000;
/** A trap costs about 10 µs of real time, so such a loop advances virtual time about as fast as real time. */
const TRAPS_PER_YIELD = 400;

/**
 * How much longer the calls of a thread take that never waits. Such a thread often works until some time has passed, and each call costs far more real time than virtual time. It
 * costs no less than what the call takes at most. A server that always finds the next request is not such a thread: it would answer ever later, and time-outs would expire.
 */
export class BusyTime {
  private made = 0;
  private yields = 0;
  private traps = 0;

  /** Counts a call that it has made. */
  count(call: number, outcome: Outcome): void {
    this.made = outcome === WAITS || hasEvents(call, outcome) ? 0 : this.made + 1;
  }

  /** The added time of the call at which it has stopped. `isClockLoop`: the vDSO has made it yield, after far more real time than virtual time. */
  atCall(isClockLoop: boolean): Nanos {
    this.traps = 0;
    this.yields = isClockLoop ? this.yields + 1 : 0;
    return this.perCall + (this.yields < 2 ? 0 : YIELD << Math.min(YIELD_DOUBLED, this.yields - 2));
  }

  /** Counts a trapped instruction. Returns how long the thread yields now; usually 0. */
  atTrap(): Nanos {
    const yields = (++this.traps - FIRST_TRAPS) / TRAPS_PER_YIELD;
    return yields >= 0 && Number.isInteger(yields) ? YIELD << Math.min(YIELD_DOUBLED, yields) : 0;
  }

  get perCall(): Nanos {
    const { made } = this;
    return made < CALLS ? 0 : STEP << Math.min(DOUBLED, Math.floor(made / CALLS) - 1);
  }
}

import type { Nanos } from '../../../../core/world/nanos.ts';
import { CALL } from '../../trace/calls.ts';
import { type Outcome, WAITS } from '../kernel.ts';

/** Calls that return I/O events, such as client requests. */
const EVENT_CALLS: ReadonlySet<number> = new Set([
  CALL.epoll_wait,
  CALL.epoll_pwait,
  CALL.epoll_pwait2,
  CALL.poll,
  CALL.ppoll,
  CALL.select,
  CALL.pselect6,
]);

/** Whether a call has returned events. */
export function hasEvents(call: number, outcome: Outcome): boolean {
  return typeof outcome === 'number' && outcome > 0 && EVENT_CALLS.has(call);
}

/** After `CALLS` calls without blocking, each call takes an extra `STEP`. That doubles every further `CALLS` calls, at most `MAX_DOUBLINGS` times. */
const CALLS = 10_000;
const MAX_DOUBLINGS = 5;
const STEP: Nanos = 1_000;

/** The duration of the second yield in a loop of clock reads. It doubles with each further yield, at most `MAX_YIELD_DOUBLINGS` times. */
const YIELD: Nanos = 250_000;
const MAX_YIELD_DOUBLINGS = 4;

/** A thread yields after this many trapped instructions, such as `rdtsc`, without a system call, and then every `TRAPS_PER_YIELD` traps. */
const FIRST_TRAPS = 4_000;
/** A trap costs about 10 µs of real time, so such a loop advances virtual time about as fast as real time. */
const TRAPS_PER_YIELD = 400;

/**
 * Fast-forwards a thread that never blocks, by adding virtual time to its calls. Such a thread often works until a deadline, and
 * each call costs far more real time than virtual time. The added time is capped at about the real cost of a call. It is reset when
 * the thread receives I/O events, because otherwise a saturated server would respond ever more slowly, and its clients would time
 * out.
 */
export class BusyTime {
  private callsWithoutBlocking = 0;
  private yields = 0;
  private traps = 0;

  /** Counts a completed or blocked system call. */
  count(call: number, outcome: Outcome): void {
    this.callsWithoutBlocking =
      outcome === WAITS || hasEvents(call, outcome) ? 0 : this.callsWithoutBlocking + 1;
  }

  /** The extra time for the current call. `isClockLoop` means that the vDSO forced this yield after many clock reads. */
  atCall(isClockLoop: boolean): Nanos {
    this.traps = 0;
    this.yields = isClockLoop ? this.yields + 1 : 0;
    return this.perCall + (this.yields < 2 ? 0 : YIELD << Math.min(MAX_YIELD_DOUBLINGS, this.yields - 2));
  }

  /** Forgets the calls so far, as if the thread had blocked. */
  reset(): void {
    this.callsWithoutBlocking = 0;
    this.yields = 0;
  }

  /** Counts a trapped instruction. Returns how long the thread yields now; usually 0. */
  atTrap(): Nanos {
    const yields = (++this.traps - FIRST_TRAPS) / TRAPS_PER_YIELD;
    return yields >= 0 && Number.isInteger(yields) ? YIELD << Math.min(MAX_YIELD_DOUBLINGS, yields) : 0;
  }

  get perCall(): Nanos {
    const { callsWithoutBlocking } = this;
    return callsWithoutBlocking < CALLS
      ? 0
      : STEP << Math.min(MAX_DOUBLINGS, Math.floor(callsWithoutBlocking / CALLS) - 1);
  }
}

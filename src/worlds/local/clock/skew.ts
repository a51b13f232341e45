import { type ClockState, monotonicAt, wallAt } from '../../../core/faults/clock.ts';

/** Whether drift also affects a node's CLOCK_MONOTONIC (`drifts`) or only its wall clock (`true`). */
export type MonotonicClock = 'true' | 'drifts';

/** The readings of the machine's real clocks at the start of the run, in ns. */
export interface Origin {
  /** CLOCK_REALTIME. */
  readonly wall: bigint;
  /** CLOCK_MONOTONIC. */
  readonly monotonic: bigint;
}

/** Bit mask of the wall clock IDs: REALTIME 0, REALTIME_COARSE 5, REALTIME_ALARM 8, TAI 11. */
export const WALL_CLOCKS = 0x921;

/**
 * Bit mask of the monotonic clock IDs: MONOTONIC 1, MONOTONIC_RAW 4, MONOTONIC_COARSE 6, BOOTTIME 7, BOOTTIME_ALARM 9.
 * CPU-time clocks are never skewed.
 */
export const MONOTONIC_CLOCKS = 0x2d2;

/** Bytes of one block of parameters: ten signed 64-bit words. */
export const BLOCK_BYTES = 80;

/** Byte offsets of a block's fields, as read by each architecture's `skew-code.ts`. All fields but `ppm` are in ns. */
export const WALL = { offset: 0, since: 8, ppm: 16 } as const;
export const MONOTONIC = { offset: 24, since: 32, ppm: 40 } as const;
export const STROBE = { by: 48, from: 56, period: 64, until: 72 } as const;

/**
 * Encodes a node's clock as a parameter block. At real time `t`, the routine adds `offset + (t - since) * ppm / 1e6`,
 * plus `by` in every other period of a strobe. The wall clock in `state` is 0 at the start of the run.
 */
export function encodeSkew(state: ClockState, origin: Origin, monotonic: MonotonicClock): Uint8Array {
  const block = new DataView(new ArrayBuffer(BLOCK_BYTES));
  const put = (at: number, value: bigint) => block.setBigInt64(at, value, true);
  const since = BigInt(state.since);
  const ppm = BigInt(state.ppm);
  put(WALL.offset, BigInt(state.wall - state.since));
  put(WALL.since, origin.wall + since);
  put(WALL.ppm, ppm);
  if (monotonic === 'drifts') {
    put(MONOTONIC.offset, BigInt(state.monotonic - state.since));
    put(MONOTONIC.since, origin.monotonic + since);
    put(MONOTONIC.ppm, ppm);
  }
  const { strobe } = state;
  if (strobe !== null) {
    put(STROBE.by, BigInt(strobe.by));
    put(STROBE.from, origin.wall + BigInt(strobe.from));
    put(STROBE.period, BigInt(strobe.period));
    put(STROBE.until, origin.wall + BigInt(strobe.until));
  }
  return new Uint8Array(block.buffer);
}

/** Returns the wall clock's offset from real time at `t`, in ns. */
export function wallOffset(state: ClockState, t: number): number {
  return wallAt(state, t) - t;
}

/** Returns the monotonic clock's offset from real time at `t`, in ns. */
export function monotonicOffset(state: ClockState, t: number, monotonic: MonotonicClock): number {
  return monotonic === 'drifts' ? monotonicAt(state, t) - t : 0;
}

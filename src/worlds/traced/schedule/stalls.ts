import type { Nanos } from '../../../core/world/nanos.ts';
import type { RandomStream } from '../../../core/world/random.ts';

/** The shortest stall. */
const MIN_STALL: Nanos = 125_000;

/**
 * The intensities that a machine can draw. Each kind of system call stalls once per `calls` calls of the machine, for up to
 * `MIN_STALL * 2 ** doublings`. They range from many stalls of up to 16 ms to a few stalls of up to 128 ms.
 */
const INTENSITIES = [
  { calls: 150, doublings: 7 },
  { calls: 600, doublings: 8 },
  { calls: 4_000, doublings: 10 },
] as const;

/** Even the rarest kind of call stalls at most this often. */
const MAX_PROBABILITY = 1 / 3;

/** The extra durations of every call that a machine can draw. */
const EXTRA_CALL_TIMES: readonly Nanos[] = [0, 5_000, 30_000];

/**
 * Takes the CPU away from threads at their system calls, as a busy machine does. A race whose window is a few microseconds wide then
 * lasts long enough for other requests to arrive. Rare kinds of calls stall as often as common kinds, because they mark code that is
 * rarely tested. Each machine draws its own intensity, so some nodes are slower than their peers.
 */
export class Stalls {
  readonly perCall: Nanos;
  private readonly random: RandomStream;
  private readonly intensity: (typeof INTENSITIES)[number];
  private readonly counts = new Map<number, number>();
  private total = 0;

  constructor(random: RandomStream) {
    this.random = random;
    this.intensity = random.pick(INTENSITIES);
    this.perCall = random.pick(EXTRA_CALL_TIMES);
  }

  /** Draws the stall of a thread at a call. A negative duration means before the call, and a positive one after it. Usually it is 0. */
  at(call: number): Nanos {
    const { random, counts, intensity } = this;
    const count = (counts.get(call) ?? 0) + 1;
    counts.set(call, count);
    if (!random.chance(Math.min(MAX_PROBABILITY, ++this.total / count / intensity.calls))) return 0;
    const minimum = MIN_STALL * 2 ** random.int(intensity.doublings);
    return random.pick([-1, 1]) * (minimum + random.int(minimum));
  }
}

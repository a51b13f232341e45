import type { Nanos } from '../../../core/world/nanos.ts';
import type { RandomStream } from '../../../core/world/random.ts';

/** The shortest stall. */
const SHORTEST: Nanos = 125_000;

/**
 * Each kind of system call stalls once per `calls` calls of the machine, for up to `SHORTEST * 2 ** doublings`. That ranges from many stalls of up
 * to 16 ms to a few of up to 128 ms.
 */
const INTENSITIES = [
  { calls: 150, doublings: 7 },
  { calls: 600, doublings: 8 },
  { calls: 4_000, doublings: 10 },
] as const;

/** Even the rarest kind of call stalls at most this often. */
const MAX_PROBABILITY = 1 / 3;

/** How much longer every call takes on a slow machine. */
const SLOWNESS: readonly Nanos[] = [0, 5_000, 30_000];

/**
 * Takes the CPU away from threads at their system calls, as a busy machine does. A race whose window is a few microseconds wide then
 * lasts long enough for other requests. Rare kinds of calls stall as often as common ones, since they mark code that is rarely tested.
 * Each machine draws its own intensity, so some nodes are slower than their peers.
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
    this.perCall = random.pick(SLOWNESS);
  }

  /** Draws the stall of a thread at a call: negative before the call, positive after it, and mostly 0. */
  at(call: number): Nanos {
    const { random, counts, intensity } = this;
    const count = (counts.get(call) ?? 0) + 1;
    counts.set(call, count);
    if (!random.chance(Math.min(MAX_PROBABILITY, ++this.total / count / intensity.calls))) return 0;
    const minimum = SHORTEST * 2 ** random.int(intensity.doublings);
    return random.pick([-1, 1]) * (minimum + random.int(minimum));
  }
}

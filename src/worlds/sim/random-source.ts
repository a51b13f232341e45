import type { Rng } from '../../core/faults/random.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import type { RandomStream } from '../../core/world/random.ts';

/** Supplies the random numbers that decide message latency, message loss and the duration of disk syncs. */
export interface RandomSource {
  /** Returns the RNG for an event that starts now on a line. A line is a numbered network link or disk. */
  at(line: number, now: Nanos): Rng;
}

/** Uses one stream for all lines, so each draw shifts all later draws. */
export function singleStreamSource(random: RandomStream): RandomSource {
  return { at: () => random };
}

/**
 * Derives random numbers from the line and the time alone, and not from earlier draws. When shrinking removes part of a schedule,
 * unrelated messages therefore keep their latencies and losses.
 */
export class StatelessRandomSource implements RandomSource, Rng {
  private seed: number;
  /** For each line, the time of the last draw and the number of earlier draws at that same time. */
  private lastDrawAt: Float64Array;
  private repeats: Int32Array;
  private state = 0;

  /** `lines` is the initial number of lines, which grows on demand. */
  constructor(random: RandomStream, lines: number) {
    this.seed = random.uint32();
    random.branch?.onReached(() => {
      this.seed = random.uint32();
    });
    this.lastDrawAt = new Float64Array(lines).fill(-1);
    this.repeats = new Int32Array(lines);
  }

  at(line: number, now: Nanos): Rng {
    if (line >= this.lastDrawAt.length) this.grow(2 * line);
    // Simultaneous events on one line get independent random numbers.
    this.repeats[line] = this.lastDrawAt[line] === now ? this.repeats[line]! + 1 : 0;
    this.lastDrawAt[line] = now;
    const timeHash = mixBits(mixBits(this.seed ^ now) ^ Math.floor(now / 2 ** 32));
    this.state = mixBits(timeHash ^ mixBits((line << 12) ^ this.repeats[line]!));
    return this;
  }

  private grow(lines: number): void {
    const { lastDrawAt, repeats } = this;
    this.lastDrawAt = new Float64Array(lines).fill(-1);
    this.lastDrawAt.set(lastDrawAt);
    this.repeats = new Int32Array(lines);
    this.repeats.set(repeats);
  }

  /** A hashed counter (Steele, Lea and Flood, Fast Splittable Pseudorandom Number Generators, 2014). */
  float(): number {
    this.state = (this.state + 0x9e3779b9) | 0;
    return (mixBits(this.state) >>> 0) / 0x1_0000_0000;
  }

  int(below: number): number {
    return Math.floor(this.float() * below);
  }
}

/** The finalizer of MurmurHash3 (Appleby 2011): every output bit depends on every input bit. */
function mixBits(bits: number): number {
  let h = bits | 0;
  h = Math.imul(h ^ (h >>> 16), 0x85ebca6b);
  h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35);
  return h ^ (h >>> 16);
}

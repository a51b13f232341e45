import type { Dice } from '../../core/faults/random.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import type { RandomStream } from '../../core/world/random.ts';

/** Source of random numbers for messages and disk syncs. */
export interface Chance {
  /** Random numbers for what begins now on a line, which is a link or a disk, by its number. */
  at(line: number, now: Nanos): Dice;
}

/** One stream for all lines: each number drawn shifts all that are drawn after it. */
export function streamOfChance(random: RandomStream): Chance {
  return { at: () => random };
}

/**
 * Random numbers that depend on line and time alone. When a schedule is made smaller, all messages that the omitted part
 * did not cause take as long as before, and are lost if they were lost.
 */
export class SteadyChance implements Chance, Dice {
  private seed: number;
  /** Time of the last draw on each line, and the number of earlier draws there at that time. */
  private last: Float64Array;
  private again: Int32Array;
  private state = 0;

  /** For lines numbered from 0 to `lines` - 1; more may come. */
  constructor(random: RandomStream, lines: number) {
    this.seed = random.uint32();
    random.branch?.onReached(() => {
      this.seed = random.uint32();
    });
    this.last = new Float64Array(lines).fill(-1);
    this.again = new Int32Array(lines);
  }

  at(line: number, now: Nanos): Dice {
    if (line >= this.last.length) this.makeRoom(2 * line);
    // Several things at one moment have chances of their own.
    this.again[line] = this.last[line] === now ? this.again[line]! + 1 : 0;
    this.last[line] = now;
    const moment = scrambled(scrambled(this.seed ^ now) ^ Math.floor(now / 2 ** 32));
    this.state = scrambled(moment ^ scrambled((line << 12) ^ this.again[line]!));
    return this;
  }

  private makeRoom(lines: number): void {
    const { last, again } = this;
    this.last = new Float64Array(lines).fill(-1);
    this.last.set(last);
    this.again = new Int32Array(lines);
    this.again.set(again);
  }

  /** A counter, scrambled (Steele, Lea and Flood, Fast Splittable Pseudorandom Number Generators, 2014). */
  float(): number {
    this.state = (this.state + 0x9e3779b9) | 0;
    return (scrambled(this.state) >>> 0) / 0x1_0000_0000;
  }

  int(below: number): number {
    return Math.floor(this.float() * below);
  }
}

/** The finalizer of MurmurHash3 (Appleby 2011): each bit of the answer depends on each bit given. */
function scrambled(bits: number): number {
  let h = bits | 0;
  h = Math.imul(h ^ (h >>> 16), 0x85ebca6b);
  h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35);
  return h ^ (h >>> 16);
}

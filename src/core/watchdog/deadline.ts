import { readFileSync } from 'node:fs';
import { availableParallelism, loadavg } from 'node:os';

/** How many processes want to run for each processor of this machine now; at least 1. */
function crowd(): number {
  return Math.max(1, running() / availableParallelism());
}

function running(): number {
  try {
    // Its fourth field is as in 3/421: three of 421 run or wait for a processor.
    return Number(readFileSync('/proc/loadavg', 'latin1').split(' ')[3]!.split('/')[0]);
  } catch {
    return loadavg()[0]!;
  }
}

/** Lengthens a time limit, ms, by how busy this machine is now; `time` is enough on a free one. */
export function stretched(time: number): number {
  return Math.ceil(time * crowd());
}

/** The most that passes between two looks, ms: this process may have been stopped, or the machine asleep. */
const LONGEST_STEP = 10_000;

/** A time limit for what others do in real time. While n processes share a processor it passes n times as slowly. */
export class Deadline {
  private left: number;
  private last = performance.now();

  constructor(time: number) {
    this.left = time;
  }

  /** To be asked again and again while one waits. */
  get isOver(): boolean {
    const now = performance.now();
    this.left -= Math.min(now - this.last, LONGEST_STEP) / crowd();
    this.last = now;
    return this.left < 0;
  }
}

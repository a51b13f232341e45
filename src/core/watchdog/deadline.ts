import { readFileSync } from 'node:fs';
import { availableParallelism, loadavg } from 'node:os';

/** The current number of runnable processes per CPU, but at least 1. */
function loadFactor(): number {
  return Math.max(1, runnableCount() / availableParallelism());
}

function runnableCount(): number {
  try {
    // The fourth field is `runnable/total`, such as 3/421.
    return Number(readFileSync('/proc/loadavg', 'latin1').split(' ')[3]!.split('/')[0]);
  } catch {
    return loadavg()[0]!;
  }
}

/** Scales a timeout (ms) that suffices on an idle machine by the current load. */
export function scaledByLoad(time: number): number {
  return Math.ceil(time * loadFactor());
}

/** Maximum time (ms) counted between two polls, since this process may have been stopped or the machine suspended. */
const MAX_STEP = 10_000;

/** A real-time deadline that adapts to load: while n processes share each CPU, it elapses n times more slowly. */
export class Deadline {
  private remaining: number;
  private lastPoll = performance.now();

  constructor(time: number) {
    this.remaining = time;
  }

  /** Whether the deadline has passed. Poll it regularly while waiting. */
  get isOver(): boolean {
    const now = performance.now();
    this.remaining -= Math.min(now - this.lastPoll, MAX_STEP) / loadFactor();
    this.lastPoll = now;
    return this.remaining < 0;
  }
}

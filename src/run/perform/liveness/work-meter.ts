import { type Nanos, SECOND } from '../../../core/world/nanos.ts';

/** The work that servers may do during an outage (see `ServerHealth.work`), if their logs show a loop, and otherwise. */
const MAX_WORK = { looping: 100_000, otherwise: 400_000 };

/** A livelock is at least this many times as busy as the servers were while they served the workload. */
const MIN_LOAD = 5;

/** A shorter outage is never a livelock. */
const MIN_OUTAGE: Nanos = 2 * SECOND;

/** The total work at one time. */
export interface Reading {
  readonly time: Nanos;
  readonly work: number;
}

/** Detects servers that are much busier during an outage than under load. Waiting out the whole bound would take many CPU minutes. */
export class WorkMeter {
  private first: Reading | undefined;
  private lastServed: Reading | undefined;

  /** Records that an operation began or was served, before the faults healed. */
  noteLoad(reading: Reading, isServed: boolean): void {
    this.first ??= reading;
    if (isServed) this.lastServed = reading;
  }

  /** Returns the ratio of the work rate during an outage to the rate under load, if it shows a livelock. */
  overload(from: Reading, to: Reading, isLooping: boolean): number | undefined {
    const { first, lastServed } = this;
    if (
      !first ||
      !lastServed ||
      to.time - from.time < MIN_OUTAGE ||
      to.work - from.work < MAX_WORK[isLooping ? 'looping' : 'otherwise']
    )
      return undefined;
    const ratio = rateOf(from, to) / rateOf(first, lastServed);
    return ratio >= MIN_LOAD ? Math.floor(ratio) : undefined;
  }
}

function rateOf(from: Reading, to: Reading): number {
  return (to.work - from.work + 1) / (to.time - from.time);
}

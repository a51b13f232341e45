import { type DiskPolicy, syncDuration } from '../../core/faults/disk.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import type { Chance } from './chance.ts';

/** A sync in progress. */
export interface DiskSync {
  /** The true time at which it completes. */
  readonly done: Nanos;
  readonly fails: boolean;
  /** The number of power losses before it started. A later power loss cancels it. */
  readonly era: number;
}

/** The syncs of one disk. Each takes a random time, and they complete in FIFO order. */
export class DiskSyncs {
  /** The number of syncs started so far. */
  count = 0;
  private readonly chance: Chance;
  private lastDone: Nanos = 0;
  private era = 0;

  /** The disk draws from line 0 of `chance`. */
  constructor(chance: Chance) {
    this.chance = chance;
  }

  begin(policy: DiskPolicy, now: Nanos): DiskSync {
    this.count++;
    const dice = this.chance.at(0, now);
    const fails = policy.eio > 0 && dice.float() < policy.eio;
    this.lastDone = Math.max(this.lastDone, now + syncDuration(policy, dice));
    return { done: this.lastDone, fails, era: this.era };
  }

  /** Whether the power failed before the sync completed. */
  isLost({ era }: DiskSync): boolean {
    return era !== this.era;
  }

  losePower(): void {
    this.era++;
    this.lastDone = 0;
  }
}

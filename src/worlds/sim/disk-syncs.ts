import { type DiskPolicy, syncDuration } from '../../core/faults/disk.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import type { RandomSource } from './random-source.ts';

/** A sync in progress. */
export interface DiskSync {
  /** The simulation time at which the sync completes. */
  readonly done: Nanos;
  readonly fails: boolean;
  /** The number of power losses before the sync started. If the disk's count has changed since, the sync is lost. */
  readonly era: number;
}

/** The syncs of one disk. Each takes a random time, and they complete in FIFO order. */
export class DiskSyncs {
  /** The number of syncs started so far. */
  count = 0;
  private readonly randomSource: RandomSource;
  private lastCompletion: Nanos = 0;
  private era = 0;

  /** `randomSource` belongs to this disk alone, so the disk always uses line 0. */
  constructor(randomSource: RandomSource) {
    this.randomSource = randomSource;
  }

  begin(policy: DiskPolicy, now: Nanos): DiskSync {
    this.count++;
    const rng = this.randomSource.at(0, now);
    const fails = policy.eio > 0 && rng.float() < policy.eio;
    this.lastCompletion = Math.max(this.lastCompletion, now + syncDuration(policy, rng));
    return { done: this.lastCompletion, fails, era: this.era };
  }

  /** Whether the power failed before the sync completed. */
  isLost({ era }: DiskSync): boolean {
    return era !== this.era;
  }

  losePower(): void {
    this.era++;
    this.lastCompletion = 0;
  }
}

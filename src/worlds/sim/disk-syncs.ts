import { type DiskPolicy, syncDuration } from '../../core/faults/disk.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import type { Chance } from './chance.ts';

/** A sync under way. */
export interface DiskSync {
  /** True time at which it is done. */
  readonly done: Nanos;
  readonly fails: boolean;
  /** Power losses before it began: a sync doesn't outlive one. */
  readonly era: number;
}

/** Syncs of one disk. Each takes as long as is drawn, and they end in the order in which they began. */
export class DiskSyncs {
  /** Syncs begun so far. */
  count = 0;
  private readonly chance: Chance;
  private lastDone: Nanos = 0;
  private era = 0;

  /** `chance` has one line for the disk, 0. */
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

  /** Whether the power went before the sync was over. */
  isLost({ era }: DiskSync): boolean {
    return era !== this.era;
  }

  losePower(): void {
    this.era++;
    this.lastDone = 0;
  }
}

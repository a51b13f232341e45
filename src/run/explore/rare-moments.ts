import type { Nanos } from '../../core/world/nanos.ts';
import type { RandomStream } from '../../core/world/random.ts';
import { isGoal, packed, type Seen, unpacked } from './seen.ts';
import { canBranchAt, type SteeredSpec } from './tactics.ts';

/** Number of runs up to which a feature counts as rare. */
const RARE = 6;

/** Features that are counted, besides goals: a campaign may never end, so its memory needs a bound. */
const MAX_FEATURES = 100_000;

/** Number of moments of which the best is chosen. */
const CANDIDATES = 32;

/** Share of the choices that are among goals, where there are rare ones. */
const SHARE_OF_GOALS = 0.75;

/** The earliest moment at which a run has shown a rare feature. */
export interface RareMoment {
  readonly feature: number;
  run: SteeredSpec;
  time: Nanos;
  /** How often it has been entered. */
  entered: number;
}

/**
 * Counts in how many runs each feature was seen, and keeps a way back to the rare ones (Ecoffet and others, First return, then explore,
 * 2021). To enter them again and again splits a rare event into steps that are less so (multilevel splitting: Kahn and Harris, 1951).
 */
export class RareMoments {
  private readonly counts = new Map<number, number>();
  private readonly byFeature = new Map<number, RareMoment>();
  /** Moments to choose from; those that are no longer rare leave when they are drawn. */
  private readonly goals: RareMoment[] = [];
  private readonly others: RareMoment[] = [];

  /** Whether some goal was reached seldom. */
  get hasGoals(): boolean {
    return this.goals.some(({ feature }) => this.byFeature.has(feature));
  }

  /** The coverage of a run without features that are no longer rare. `note` has the same effect with it as with the whole. */
  withoutFrequent(seen: Seen): Seen {
    return packed(new Map(unpacked(seen).filter(([feature]) => this.countOf(feature) <= RARE)));
  }

  /** Counts the features of a run; returns how many of them are new. */
  note(run: SteeredSpec, seen: Seen): number {
    const before = this.counts.size;
    for (const [feature, time] of unpacked(seen)) {
      const count = this.countOf(feature) + 1;
      if (count === Number.POSITIVE_INFINITY) continue;
      this.counts.set(feature, count);
      if (count > RARE) this.byFeature.delete(feature);
      else if (canBranchAt(run, time)) this.keep({ feature, run, time, entered: 0 });
    }
    return this.counts.size - before;
  }

  /** A moment to enter: the best of a few drawn at random; undefined if none is rare. */
  choose(random: RandomStream): RareMoment | undefined {
    const among = this.hasGoals && random.chance(SHARE_OF_GOALS) ? this.goals : this.others;
    let best: RareMoment | undefined;
    let most = 0;
    for (let i = 0; i < CANDIDATES; i++) {
      const moment = this.draw(among, random);
      if (moment === undefined) break;
      const worth = random.float() / (this.counts.get(moment.feature)! + moment.entered);
      if (worth >= most) [best, most] = [moment, worth];
    }
    if (best !== undefined) best.entered++;
    return best;
  }

  /** Runs that have shown a feature; infinite for a new one that there is no room for. */
  private countOf(feature: number): number {
    const hasRoom = this.counts.size < MAX_FEATURES || isGoal(feature);
    return this.counts.get(feature) ?? (hasRoom ? 0 : Number.POSITIVE_INFINITY);
  }

  private keep(moment: RareMoment): void {
    const { feature, run, time } = moment;
    const kept = this.byFeature.get(feature);
    if (kept === undefined) {
      this.byFeature.set(feature, moment);
      (isGoal(feature) ? this.goals : this.others).push(moment);
      // Each branch pays for the run up to its moment.
    } else if (time < kept.time) Object.assign(kept, { run, time });
  }

  private draw(among: RareMoment[], random: RandomStream): RareMoment | undefined {
    while (among.length > 0) {
      const at = random.int(among.length);
      const moment = among[at]!;
      if (this.byFeature.has(moment.feature)) return moment;
      among[at] = among.at(-1)!;
      among.pop();
    }
    return undefined;
  }
}

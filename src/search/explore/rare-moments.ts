import type { Nanos } from '../../core/world/nanos.ts';
import type { RandomStream } from '../../core/world/random.ts';
import { isRare } from '../../core/world/sites.ts';
import { isGoal, packed, type RunCoverage, unpacked } from '../../run/judging/run-coverage.ts';
import { canBranchAt, type SteeredSpec } from './tactics.ts';

/** Maximum number of features tracked, not counting goals. This bounds the memory of an endless campaign. */
const MAX_FEATURES = 100_000;

/** Number of moments sampled for each choice. */
const CANDIDATES = 32;

/** The run and time at which a rare coverage feature occurred earliest. */
export interface RareMoment {
  readonly feature: number;
  run: SteeredSpec;
  time: Nanos;
  /** Number of branches started from this moment. */
  entered: number;
}

/**
 * Counts how many runs covered each feature, and remembers how to return to the rare features (Ecoffet et al., "First
 * return, then explore", 2021). Branching from these moments repeatedly splits a rare event into more likely steps
 * (multilevel splitting: Kahn and Harris, 1951).
 */
export class RareMoments {
  private readonly counts = new Map<number, number>();
  private readonly byFeature = new Map<number, RareMoment>();
  /** Candidate moments. A moment that is no longer rare is removed lazily, when it is drawn. */
  private readonly pools: Record<'goals' | 'others', RareMoment[]> = { goals: [], others: [] };

  /** Removes the features that are no longer rare from a run's coverage. This does not change the effect of `note`. */
  withoutFrequent(seen: RunCoverage): RunCoverage {
    return packed(new Map(unpacked(seen).filter(([feature]) => isRare(this.countOf(feature)))));
  }

  /** Counts the features of a run. */
  note(run: SteeredSpec, seen: RunCoverage): void {
    for (const [feature, time] of unpacked(seen)) {
      const count = this.countOf(feature) + 1;
      if (count === Number.POSITIVE_INFINITY) continue;
      this.counts.set(feature, count);
      if (!isRare(count)) this.byFeature.delete(feature);
      else if (canBranchAt(run, time)) this.keep({ feature, run, time, entered: 0 });
    }
  }

  /** Chooses a moment to branch from, favouring rare and seldom chosen moments. Returns undefined if no feature is rare. */
  choose(among: 'goals' | 'others', random: RandomStream): RareMoment | undefined {
    let best: RareMoment | undefined;
    let bestScore = 0;
    for (let i = 0; i < CANDIDATES; i++) {
      const moment = this.draw(this.pools[among], random);
      if (moment === undefined) break;
      const score = random.float() / (this.counts.get(moment.feature)! + moment.entered);
      if (score >= bestScore) [best, bestScore] = [moment, score];
    }
    if (best !== undefined) best.entered++;
    return best;
  }

  /** Returns how many runs covered a feature, or infinity if the feature is new and the table is full. */
  private countOf(feature: number): number {
    const hasRoom = this.counts.size < MAX_FEATURES || isGoal(feature);
    return this.counts.get(feature) ?? (hasRoom ? 0 : Number.POSITIVE_INFINITY);
  }

  private keep(moment: RareMoment): void {
    const { feature, run, time } = moment;
    const existing = this.byFeature.get(feature);
    if (existing === undefined) {
      this.byFeature.set(feature, moment);
      this.pools[isGoal(feature) ? 'goals' : 'others'].push(moment);
      // Prefer the earliest moment, because each branch must replay the run up to that time.
    } else if (time < existing.time) Object.assign(existing, { run, time });
  }

  private draw(pool: RareMoment[], random: RandomStream): RareMoment | undefined {
    while (pool.length > 0) {
      const at = random.int(pool.length);
      const moment = pool[at]!;
      if (this.byFeature.has(moment.feature)) return moment;
      pool[at] = pool.at(-1)!;
      pool.pop();
    }
    return undefined;
  }
}

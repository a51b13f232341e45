import { mix, nameHash } from '../../../core/coverage/feature-hash.ts';
import { isOfRecovery } from '../../../core/world/recovery-steps.ts';
import type { RunSummary } from '../../../findings/run-summary.ts';
import type { RunReport } from '../../executor/chunk.ts';
import type { Learned } from '../learned/learned.ts';

/** Beyond this number, every unknown behaviour counts as new. */
const MAX_REMEMBERED = 100_000;

/** The recent runs are this share of all runs, within these limits. */
export const RECENT = { share: 1 / 3, least: 10, most: 5_000 };

/** The runs with a behaviour are counted up to this number. */
const MAX_COUNT = 11;

/** A campaign has stopped making progress if its recent runs have added at most this share of its behaviours. */
const NEGLIGIBLE = 0.02;

/** How much the recent runs of a campaign have added. */
export interface Growth {
  readonly behaviours: number;
  readonly recentRuns: number;
  readonly recentlyNew: number;
  readonly hasLevelledOff: boolean;
}

type Novelties = Pick<RunSummary, 'newBehaviours' | 'rareBehaviours' | 'hasNewSites'>;

/** Tracks the behaviours that a series of general campaigns has seen: log messages, errors, sites, crashes at sites, and anomalies. */
export class Novelty {
  runs: number;
  /** The number of runs with each behaviour, up to `MAX_COUNT`. */
  private readonly counts: Map<number, number>;
  /** The number of behaviours after each of the latest runs. */
  private readonly totals: number[];
  /** Few runs inject faults at sites, so the recent runs may lack them although many sites are untried. */
  private hasUntriedSites: boolean;

  constructor(earlier?: Learned['novelty']) {
    this.runs = earlier?.runs ?? 0;
    this.counts = new Map(earlier?.counts);
    this.totals = [...(earlier?.totals ?? [])];
    this.hasUntriedSites = earlier?.hasUntriedSites ?? true;
  }

  get learned(): Learned['novelty'] {
    const { runs, hasUntriedSites } = this;
    return { runs, counts: [...this.counts], totals: this.totals.slice(-RECENT.most - 1), hasUntriedSites };
  }

  /** The number of runs with a behaviour; infinite if it is too common to be counted. */
  countOf(hash: number): number {
    const count = this.counts.get(hash) ?? 0;
    return count < MAX_COUNT ? count : Number.POSITIVE_INFINITY;
  }

  /** The behaviours of a run that no earlier run has shown, or only a few. */
  newIn({ behaviours = [], sites, line }: RunReport): Novelties {
    const isNew = (hash: number) => !this.counts.has(hash);
    const isCounted = (hash: number) => Number.isFinite(this.countOf(hash));
    const atSites = sites?.flatMap(({ site, trials: [kills, losses] }) => {
      if (isOfRecovery(site)) return [];
      const hash = [...site.id].reduce((sum, char) => mix(sum, char.charCodeAt(0)), 0);
      return kills || losses ? [hash, mix(hash, 1)] : [hash];
    });
    const all = new Set([...behaviours, ...(atSites ?? []), ...(line.kinds ?? []).map(nameHash)]);
    return {
      newBehaviours: [...all].filter(isNew),
      rareBehaviours: [...all].filter((hash) => !isNew(hash) && isCounted(hash)),
      hasNewSites: atSites?.some(isNew),
    };
  }

  add({ newBehaviours, rareBehaviours = [], hasNewSites, parts }: RunSummary): void {
    if (newBehaviours === undefined) return;
    this.runs++;
    for (const hash of [...newBehaviours, ...rareBehaviours])
      if (this.counts.has(hash) || this.counts.size < MAX_REMEMBERED)
        this.counts.set(hash, (this.counts.get(hash) ?? 0) + 1);
    this.totals.push((this.totals.at(-1) ?? 0) + newBehaviours.length);
    if (hasNewSites || parts?.scenario === 'sites') this.hasUntriedSites = hasNewSites === true;
  }

  get growth(): Growth {
    const { totals, runs } = this;
    const recentRuns = recentRunsOf(runs);
    const behaviours = totals.at(-1) ?? 0;
    const recentlyNew = behaviours - (totals.at(-1 - recentRuns) ?? 0);
    const hasLevelledOff = !this.hasUntriedSites && behaviours > 0 && recentlyNew <= NEGLIGIBLE * behaviours;
    return { behaviours, recentRuns, recentlyNew, hasLevelledOff };
  }
}

/** How many of these runs count as recent. */
export function recentRunsOf(runs: number): number {
  return Math.min(runs, RECENT.most, Math.max(RECENT.least, Math.floor(RECENT.share * runs)));
}

import { mix, nameHash } from '../../../core/coverage/feature-hash.ts';
import { isOfRecovery } from '../../../core/world/recovery-steps.ts';
import type { RunReport, RunSummary } from '../chunk.ts';

/** Beyond this number, every unknown behaviour counts as new. */
const MAX_REMEMBERED = 100_000;

/** The recent runs are this share of all runs, and at least `least`. */
const RECENT = { share: 1 / 3, least: 10 };

/** A campaign has stopped making progress if its recent runs have added at most this share of its behaviours. */
const NEGLIGIBLE = 0.02;

/** How much the recent runs of a campaign have added. */
export interface Growth {
  readonly behaviours: number;
  readonly recentRuns: number;
  readonly recentlyNew: number;
  readonly hasLevelledOff: boolean;
}

/** Tracks the behaviours that a general campaign has seen: log messages, errors, sites, crashes at sites, and anomalies. */
export class Novelty {
  private readonly seen = new Set<number>();
  /** The number of behaviours after each run. */
  private readonly totals: number[] = [];
  /** Few runs inject faults at sites, so the recent runs may lack them although many sites are untried. */
  private hasUntriedSites = true;

  /** The behaviours of a run that no earlier run has shown. */
  newIn({ behaviours = [], sites, line }: RunReport): Pick<RunSummary, 'newBehaviours' | 'hasNewSites'> {
    const isNew = (hash: number) => !this.seen.has(hash);
    const atSites = sites?.flatMap(({ site, trials: [kills, losses] }) => {
      if (isOfRecovery(site)) return [];
      const hash = [...site.id].reduce((sum, char) => mix(sum, char.charCodeAt(0)), 0);
      return kills || losses ? [hash, mix(hash, 1)] : [hash];
    });
    const all = new Set([...behaviours, ...(atSites ?? []), ...(line.kinds ?? []).map(nameHash)]);
    return { newBehaviours: [...all].filter(isNew), hasNewSites: atSites?.some(isNew) };
  }

  add({ newBehaviours, hasNewSites, parts }: RunSummary): void {
    if (newBehaviours === undefined) return;
    for (const hash of newBehaviours) if (this.seen.size < MAX_REMEMBERED) this.seen.add(hash);
    this.totals.push((this.totals.at(-1) ?? 0) + newBehaviours.length);
    if (hasNewSites || parts?.scenario === 'sites') this.hasUntriedSites = hasNewSites === true;
  }

  get growth(): Growth {
    const { totals } = this;
    const recentRuns = Math.min(
      totals.length,
      Math.max(RECENT.least, Math.floor(RECENT.share * totals.length)),
    );
    const behaviours = totals.at(-1) ?? 0;
    const recentlyNew = behaviours - (totals.at(-1 - recentRuns) ?? 0);
    const hasLevelledOff = !this.hasUntriedSites && behaviours > 0 && recentlyNew <= NEGLIGIBLE * behaviours;
    return { behaviours, recentRuns, recentlyNew, hasLevelledOff };
  }
}

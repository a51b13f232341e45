import type { NodeId } from '../../src/core/faults/fault.ts';
import { MILLISECOND, type Nanos } from '../../src/core/world/nanos.ts';
import type { RandomStream } from '../../src/core/world/random.ts';
import { SITE_FAULTS, type Site, type SiteFault, type TriedSites } from '../../src/core/world/sites.ts';

/** A site that a run has reached more often than this will come again, so it can wait. */
const FREQUENT = 12;

/** The longest time by which a script arms a fault before the moment at which it struck. */
const MAX_LEAD: Nanos = 500 * MILLISECOND;

const CRASHES: readonly SiteFault[] = ['process/kill', 'disk/lose-unsynced'];

/** A fault to try at a site that a thread has just reached. */
export interface Trial {
  readonly site: Site;
  readonly node: NodeId;
  readonly kind: SiteFault;
  /** The node has not been at the site during this time before. */
  readonly lead: Nanos;
  /** Whether the site is so rare that the trial did not wait for a search. */
  readonly isUrgent: boolean;
}

interface Entry {
  readonly trials: number[];
  /** Whether earlier runs reached it seldom or never; undefined if there were none. */
  readonly isRare: boolean | undefined;
  hits: number;
  readonly lastHits: Map<NodeId, Nanos>;
}

/** The kinds of trial that may begin at a visit. */
export interface Allowed {
  readonly searched: boolean;
  readonly urgent: boolean;
}

/** The current wait for a site. */
export interface Search {
  /** The number of times that it has been renewed without a trial. Each time, sites with more trials become eligible. */
  readonly round: number;
  /** Frequent sites are eligible from this time on. */
  readonly frequentFrom: Nanos;
}

/**
 * Chooses the sites at which to inject faults: rare ones before frequent ones, and those with the fewest trials first. The choice is random,
 * because always taking the first eligible site of a sequence would starve the later ones.
 *
 * A site that few runs reach, such as the receipt of a snapshot, usually comes while the system recovers from another trial. So it is
 * urgent: it needs no search.
 */
export class SiteChooser {
  private readonly entries = new Map<string, Entry>();
  private readonly tried: TriedSites;
  private readonly faultsAt: (site: Site) => readonly SiteFault[];
  private readonly random: RandomStream;
  /** Sites with at most this many trials are the most likely to be chosen. */
  private readonly level: number;
  private readonly hasEarlierRuns: boolean;
  private search: (Search & { readonly drawn: Set<Entry> }) | null = null;

  constructor(tried: TriedSites, faultsAt: (site: Site) => readonly SiteFault[], random: RandomStream) {
    this.tried = tried;
    this.faultsAt = faultsAt;
    this.random = random;
    const totals = Object.values(tried).map((digits) => totalOf({ trials: trialsIn(digits) }));
    this.hasEarlierRuns = totals.length > 0;
    // Some sites are seldom reached, so the minimum would stay at zero.
    this.level = totals.sort((a, b) => a - b)[totals.length >> 2] ?? 0;
  }

  /** Begins a search, or ends it with null. */
  arm(search: Search | null): void {
    this.search = search && { ...search, drawn: new Set() };
  }

  /** Counts a visit, and returns a trial if the site is chosen. A trial that is not urgent ends the search. */
  visit(site: Site, node: NodeId, now: Nanos, allowed: Allowed): Trial | undefined {
    const entry = this.entryOf(site);
    const gap = now - (entry.lastHits.get(node) ?? Number.NEGATIVE_INFINITY);
    entry.hits++;
    entry.lastHits.set(node, now);
    const isUrgent = allowed.urgent && this.isUrgent(entry);
    const isChosen = isUrgent || (allowed.searched && this.isChosen(entry, now));
    const kind = isChosen ? this.leastTried(site, entry) : undefined;
    if (kind === undefined) return undefined;
    if (!isUrgent) this.search = null;
    entry.trials[SITE_FAULTS.indexOf(kind)]!++;
    return { site, node, kind, lead: Math.min(MAX_LEAD, Math.floor(gap / 2)), isUrgent };
  }

  private isUrgent(entry: Entry): boolean {
    return entry.isRare === true && entry.hits <= FREQUENT && this.random.chance(this.needOf(entry));
  }

  /** 1 for the sites with the fewest trials. It falls quickly with further trials, and less so in later rounds of a search. */
  private needOf(entry: Entry, round = 0): number {
    const excess = Math.max(0, totalOf(entry) - this.level) / (1 + round);
    return 1 / ((1 + excess) * (1 + excess));
  }

  private isChosen(entry: Entry, now: Nanos): boolean {
    const { search } = this;
    if (search === null || search.drawn.has(entry)) return false;
    const isFrequent = entry.hits > FREQUENT || entry.isRare === false;
    if (isFrequent && now < search.frequentFrom) return false;
    search.drawn.add(entry);
    return this.random.chance(this.needOf(entry, search.round) / 2);
  }

  private leastTried(site: Site, { trials }: Entry): SiteFault | undefined {
    const countOf = (kind: SiteFault) => trials[SITE_FAULTS.indexOf(kind)]!;
    const possible = this.faultsAt(site);
    // Most bugs of file operations are bugs of recovery, so a crash comes first.
    const crashes = possible.filter((kind) => CRASHES.includes(kind));
    const needsCrash = site.isFile && crashes.length > 0 && crashes.every((kind) => countOf(kind) === 0);
    const kinds = needsCrash ? crashes : possible;
    const least = Math.min(...kinds.map(countOf));
    return kinds.length === 0 ? undefined : this.random.pick(kinds.filter((kind) => countOf(kind) === least));
  }

  private entryOf({ id }: Site): Entry {
    let entry = this.entries.get(id);
    if (entry === undefined) {
      const digits = Object.hasOwn(this.tried, id) ? this.tried[id]! : '';
      const isRare = this.hasEarlierRuns ? digits === '' || digits.endsWith('r') : undefined;
      entry = { trials: trialsIn(digits), isRare, hits: 0, lastHits: new Map() };
      this.entries.set(id, entry);
    }
    return entry;
  }
}

function trialsIn(digits: string): number[] {
  return SITE_FAULTS.map((_, i) => Number(digits[i]) || 0);
}

function totalOf({ trials }: Pick<Entry, 'trials'>): number {
  return trials.reduce((sum, count) => sum + count, 0);
}

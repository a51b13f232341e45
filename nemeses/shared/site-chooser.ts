import type { NodeId } from '../../src/core/faults/fault.ts';
import { MILLISECOND, type Nanos } from '../../src/core/world/nanos.ts';
import { own } from '../../src/core/world/own.ts';
import type { RandomStream } from '../../src/core/world/random.ts';
import {
  groupKeysOf,
  isRare,
  SITE_FAULTS,
  type Site,
  type SiteFault,
  type TriedSites,
} from '../../src/core/world/sites.ts';

/** The score of each trial at the site itself. A similar site with a trial adds 1 for each group that they share. */
const TRIAL_SCORE = 3;

/** Added to every site of a source line with a trial. The other call stacks of the line then exceed `RARE_ALLOWANCE`, and wait for the untried lines. */
const LINE_SCORE = 4;

/** Added to a site in a dependency. It exceeds the score of a second call stack in the program's own code, but not that of a repeated trial. */
const DEPENDENCY_SCORE = 8;

/** A rare site may not come again, so it is tried even if its score is this much above the threshold. */
const RARE_ALLOWANCE = 4;

/**
 * The calls before which a crash seldom leaves a new state. A power loss before the next sync may keep any part of the writes, and a kill
 * leaves the same files before and after a sync.
 */
const REDUNDANT: Partial<Record<SiteFault, RegExp>> = {
  'disk/lose-unsynced': /write|open|creat|mkdir|truncate|fallocate|receive/,
  'process/kill': /sync|receive/,
};

/** The longest time by which a script arms a fault before the moment at which it struck. */
const MAX_LEAD: Nanos = 500 * MILLISECOND;

/** A fault to try at a site that a thread has just reached. */
export interface SiteTrial {
  readonly site: Site;
  readonly node: NodeId;
  readonly kind: SiteFault;
  /** A script may arm the fault this much earlier, because the node did not visit the site during that time. */
  readonly lead: Nanos;
}

/** The trials that may begin at a visit. */
export interface Opportunity {
  readonly kinds: readonly SiteFault[];
  /** The highest score at which a trial begins. */
  readonly threshold: number;
  /** Whether only a rare site may be chosen. */
  readonly rareOnly: boolean;
  /** Whether the node has been restarted and has not used the network yet. The next restart will reach most of these sites again. */
  readonly isStarting: boolean;
}

/** One number for each of `SITE_FAULTS`. */
type Counts = number[];

interface SiteState {
  readonly trials: Counts;
  /** For each group of the site, the number of sites in it that have had a trial. */
  readonly groups: readonly Counts[];
  /** The number of sites on its source line that have had a trial. */
  readonly line: Counts | undefined;
  readonly isDependency: boolean;
  readonly wasRareInEarlierRuns: boolean;
  trialsInThisRun: number;
  visits: number;
  readonly lastVisits: Map<NodeId, Nanos>;
}

/**
 * Chooses the sites at which to inject faults. Each fault has a score at each site, which grows with its trials there and with the number
 * of similar sites (`groupKeysOf`) at which it was tried. A visit starts a trial if a score is at most the caller's threshold.
 *
 * Similar sites count because one function may have dozens of callers. For example, each caller of the commit in etcd's storage engine is a
 * separate site. After trials at a few of them, the others must wait for the only site that installs a snapshot.
 *
 * Untried source lines come first, then the other call stacks of a line, and then the sites in dependencies.
 */
export class SiteChooser {
  private readonly sites = new Map<string, SiteState>();
  private readonly counts = new Map<string, Counts>();
  private readonly tried: TriedSites;
  private readonly random: RandomStream;

  constructor(tried: TriedSites, random: RandomStream) {
    this.tried = tried;
    this.random = random;
  }

  /** Counts a visit, and returns a trial if the site is chosen. */
  visit(site: Site, node: NodeId, now: Nanos, opportunity: Opportunity): SiteTrial | undefined {
    const state = this.stateOf(site);
    state.visits++;
    return this.record(site, node, now, this.choose(site, state, opportunity));
  }

  /** Records a visit at which the caller has chosen the fault, or none. */
  record(site: Site, node: NodeId, now: Nanos, kind: SiteFault | undefined): SiteTrial | undefined {
    const state = this.stateOf(site);
    const gap = now - (state.lastVisits.get(node) ?? Number.NEGATIVE_INFINITY);
    state.lastVisits.set(node, now);
    if (kind === undefined) return undefined;
    const i = SITE_FAULTS.indexOf(kind);
    if (state.trials[i] === 0) {
      for (const group of state.groups) group[i]!++;
      if (state.line) state.line[i]!++;
    }
    state.trials[i]!++;
    state.trialsInThisRun++;
    return { site, node, kind, lead: Math.min(MAX_LEAD, Math.floor(gap / 2)) };
  }

  private choose(
    site: Site,
    state: SiteState,
    { kinds, threshold, rareOnly, isStarting }: Opportunity,
  ): SiteFault | undefined {
    const isRareSite = state.wasRareInEarlierRuns && isRare(state.visits);
    if (kinds.length === 0 || (rareOnly && !isRareSite)) return undefined;
    const scores = kinds.map((kind) => {
      const i = SITE_FAULTS.indexOf(kind);
      // A redundant trial waits for its turn even at a rare site.
      const handicap = site.isTraced && REDUNDANT[kind]?.test(site.call) ? RARE_ALLOWANCE + 1 : 0;
      const originScore = (state.line?.[i] ? LINE_SCORE : 0) + (state.isDependency ? DEPENDENCY_SCORE : 0);
      return state.groups.reduce(
        (score, group) => score + group[i]!,
        handicap + originScore + TRIAL_SCORE * state.trials[i]!,
      );
    });
    const least = Math.min(...scores);
    // A run moves on to the next site of a rare sequence, instead of trying every fault at the first.
    const allowance =
      isRareSite && !isStarting && state.trialsInThisRun === 0 ? RARE_ALLOWANCE : -state.trialsInThisRun;
    if (least > threshold + allowance) return undefined;
    const kind = this.random.pick(kinds.filter((_, i) => scores[i] === least));
    // Repeated trials skip some visits. Otherwise they would always hit the first iteration of a loop.
    return this.random.chance(1 / (1 + state.trials[SITE_FAULTS.indexOf(kind)]!)) ? kind : undefined;
  }

  private stateOf(site: Site): SiteState {
    const { id } = site;
    let state = this.sites.get(id);
    if (state === undefined) {
      const { origin } = site;
      state = {
        trials: this.countsOf(id),
        groups: groupKeysOf(site).map((key) => this.countsOf(key)),
        line: origin && this.countsOf(origin.line),
        isDependency: origin?.isDependency ?? false,
        wasRareInEarlierRuns: own(this.tried, id)?.endsWith('r') ?? true,
        trialsInThisRun: 0,
        visits: 0,
        lastVisits: new Map(),
      };
      this.sites.set(id, state);
    }
    return state;
  }

  private countsOf(key: string): Counts {
    let counts = this.counts.get(key);
    if (counts === undefined) {
      const digits = own(this.tried, key) ?? '';
      counts = SITE_FAULTS.map((_, i) => Number(digits[i]) || 0);
      this.counts.set(key, counts);
    }
    return counts;
  }
}

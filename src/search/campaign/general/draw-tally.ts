import type { Cell } from '../../../core/spec/campaign/campaign.ts';
import type { FaultCounts } from '../../../run/perform/fault-counts.ts';
import { hitCounter } from '../../../run/perform/fault-hits.ts';
import type { RunSummary } from '../chunk.ts';
import { type Card, cardNamed, pairsOf } from './deck.ts';
import { FAMILIES } from './families.ts';
import type { Plan } from './gaps.ts';

/** The survey gives up on a card that has had no effect in this many runs. */
const ATTEMPTS = 2;

/** Counts what the runs of a general campaign consisted of. */
export class DrawTally {
  /** The pairs of families that have shared a run. */
  readonly met = new Set<string>();
  /** The number of runs with each focus. */
  readonly focused = new Map<string, number>();
  /** The time of all runs and of each group, in ms. `repeats` is the time of the failing runs that showed nothing new. */
  readonly time = { runs: 0, replication: 0, native: 0, other: 0, repeats: 0 };
  /** The number of runs with each ingredient. */
  readonly used = new Map<string, number>();
  /** For each avoided ingredient, the number of runs that left it out, and the IDs of the causes that needed it. */
  readonly avoided = new Map<string, { runs: number; causes: Set<string> }>();
  /** The number of runs with each card, and the cards that have had an effect. */
  private readonly dealt = new Map<string, number>();
  private readonly effective = new Set<string>();
  /** The number of runs that have had each counter of `FaultCounts`. */
  private readonly runsWith = new Map<string, number>();

  add({ parts, struck, took = 0, isRepeat }: RunSummary): void {
    if (parts === undefined) return;
    this.focused.set(parts.focus, (this.focused.get(parts.focus) ?? 0) + 1);
    this.time.runs += took;
    this.time[parts.group] += took;
    if (isRepeat) this.time.repeats += took;
    for (const name of parts.ingredients) this.used.set(name, (this.used.get(name) ?? 0) + 1);
    for (const [name, cause] of Object.entries(parts.avoided ?? {})) {
      const { runs = 0, causes = new Set<string>() } = this.avoided.get(name) ?? {};
      this.avoided.set(name, { runs: runs + 1, causes: causes.add(cause) });
    }
    for (const card of parts.cards ?? []) {
      this.dealt.set(card, (this.dealt.get(card) ?? 0) + 1);
      if (struck && hasStruck(cardNamed(card), struck)) this.effective.add(card);
    }
    if (struck === undefined) return;
    for (const counter of Object.keys(struck))
      this.runsWith.set(counter, (this.runsWith.get(counter) ?? 0) + 1);
    const active = FAMILIES.filter(
      ({ name }) => parts.families.includes(name) && hasStruck(cardNamed(name), struck),
    );
    for (const pair of pairsOf(active)) this.met.add(pair);
  }

  /** The cards of these cells that the survey has yet to deal. */
  undealtIn(cells: readonly Cell[]): string[] {
    const cards = cells.flatMap(({ cards = [] }) => cards);
    return cards.filter((name) => !this.effective.has(name) && (this.dealt.get(name) ?? 0) < ATTEMPTS);
  }

  /** The cards of a plan that have had no effect. `struck` has the sums of all runs. */
  untestedIn({ cards }: Plan, struck: FaultCounts = {}): Card[] {
    return cards
      .filter((name) => !this.effective.has(name))
      .map(cardNamed)
      .filter((card) => !(ownsFaults(card) && hasStruck(card, struck)));
  }

  /** The fault of a plan that has struck in the fewest runs, apart from those that never have. */
  rarestIn({ cards }: Plan): { readonly card: Card; readonly runs: number } | undefined {
    const runsOf = ({ family: { faults = [] }, role }: Card) =>
      Math.max(...faults.map((fault) => this.runsWith.get(hitCounter(fault, role)) ?? 0));
    return cards
      .map(cardNamed)
      .filter(ownsFaults)
      .map((card) => ({ card, runs: runsOf(card) }))
      .filter(({ runs }) => runs > 0)
      .sort((a, b) => a.runs - b.runs)[0];
  }

  /** The number of pairs that a plan permits, and the pairs that have not shared a run. */
  pairsIn({ pairs }: Plan): { readonly possible: number; readonly neverMet: string[] } {
    return { possible: pairs.length, neverMet: pairs.filter((pair) => !this.met.has(pair)).sort() };
  }
}

/** Whether a run, or a sum of runs, has a fault of this card. */
function hasStruck({ family: { faults }, role }: Card, struck: FaultCounts): boolean {
  return faults?.some((fault) => hitCounter(fault, role) in struck) ?? true;
}

/** Whether a family stands for its faults however they were injected. `lost responses` is only one use of a connection reset. */
function ownsFaults({ family }: Card): boolean {
  return FAMILIES.find(({ faults }) => faults?.some((fault) => family.faults?.includes(fault))) === family;
}

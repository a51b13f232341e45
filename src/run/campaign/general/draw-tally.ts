import type { Cell } from '../../../core/spec/campaign/campaign.ts';
import { roleCounter } from '../../perform/fault-counts.ts';
import type { RunSummary } from '../chunk.ts';
import { pairsOf } from './deck.ts';
import { FAMILIES } from './families.ts';
import { surveyedIn } from './survey.ts';

/** The survey gives up on a card that has had no effect in this many runs. */
const ATTEMPTS = 2;

/** The families whose faults other families inject too. For example, churn partitions the network. */
const SHARED = ['power losses', 'partitions', 'kills', 'pauses'];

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
  /** The counters of faults that have struck in any run. */
  private readonly counted = new Set<string>();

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
      if (struck && struck[counterOf(card)] !== 0) this.effective.add(card);
    }
    if (struck === undefined) return;
    for (const [counter, count] of Object.entries(struck)) if (count) this.counted.add(counter);
    const active = FAMILIES.filter(
      ({ name, counter = '' }) => parts.families.includes(name) && struck[counter] !== 0,
    );
    for (const pair of pairsOf(active)) this.met.add(pair);
  }

  /** The cards of these cells that the survey has yet to deal. */
  undealtIn(cells: readonly Cell[]): string[] {
    const cards = cells.flatMap(({ cards = [] }) => cards);
    return cards.filter((name) => !this.effective.has(name) && (this.dealt.get(name) ?? 0) < ATTEMPTS);
  }

  /** The cards of these cells whose faults have never struck, and the focuses of the survey that have had no run. */
  untestedIn(cells: readonly Cell[]): string[] {
    const hasStruck = (name: string) =>
      this.effective.has(name) ||
      (SHARED.includes(name.split(' on ')[0]!) && this.counted.has(counterOf(name)));
    const cards = cells.flatMap(({ cards = [] }) => cards);
    const focuses = surveyedIn(cells).filter((name) => !this.focused.has(name));
    return [...new Set([...cards, ...focuses])].filter((name) => !hasStruck(name));
  }

  /** The number of pairs that these cells permit, and the pairs that have not shared a run. */
  pairsIn(cells: readonly Cell[]): { readonly possible: number; readonly neverMet: string[] } {
    const all = new Set(cells.flatMap(({ pairs = [] }) => pairs));
    return { possible: all.size, neverMet: [...all].filter((pair) => !this.met.has(pair)).sort() };
  }
}

/** The counter of `FaultCounts` that is zero if a card had no effect; empty if there is none. */
function counterOf(card: string): string {
  const [name, role] = card.split(' on ');
  const counter = FAMILIES.find((family) => family.name === name)?.counter ?? '';
  return role && counter !== 'membershipChanges' ? roleCounter(role, counter) : counter;
}

import type { Cell } from '../../../core/spec/campaign/campaign.ts';
import type { RunSummary } from '../chunk.ts';
import { pairsOf } from './draw-mix.ts';
import { FAMILIES } from './families.ts';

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
    if (struck === undefined) return;
    const active = FAMILIES.filter(
      ({ name, counter = '' }) => parts.families.includes(name) && struck[counter] !== 0,
    );
    for (const pair of pairsOf(active)) this.met.add(pair);
  }

  /** The number of pairs that these cells permit, and the pairs that have not shared a run. */
  pairsIn(cells: readonly Cell[]): { readonly possible: number; readonly neverMet: string[] } {
    const all = new Set(cells.flatMap(({ pairs = [] }) => pairs));
    return { possible: all.size, neverMet: [...all].filter((pair) => !this.met.has(pair)).sort() };
  }
}

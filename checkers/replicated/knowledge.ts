import { firstIndex } from '../../src/core/binary-search.ts';
import type { VersionVector } from '../structures/version-vector.ts';
import type { Update } from './observations.ts';

/** A version vector as an array, indexed by origin number. */
export type Counts = Int32Array;

/**
 * Index of one object's updates for fast causality queries. Updates are identified by their index in
 * `updates`.
 */
export class Knowledge {
  readonly updates: readonly Update[];
  /** Each origin's updates, in the order in which it made them. */
  readonly lines: readonly (readonly number[])[];
  private readonly origins = new Map<string, number>();
  private readonly originOf: Int32Array;
  private readonly countOf: Int32Array;
  /** The position of each update in its line. */
  private readonly positionOf: Int32Array;
  private readonly saw: readonly Counts[];
  /** The positions in each line whose update is not in the causal context of the next update. */
  private readonly breaks: readonly (readonly number[])[];

  constructor(updates: readonly Update[]) {
    this.updates = updates;
    for (const { origin } of updates)
      if (!this.origins.has(origin)) this.origins.set(origin, this.origins.size);
    this.originOf = Int32Array.from(updates, ({ origin }) => this.origins.get(origin)!);
    this.countOf = Int32Array.from(updates, ({ number }) => number);
    this.saw = updates.map(({ saw }) => this.counts(saw));
    const lines: number[][] = Array.from(this.origins, () => []);
    for (let u = 0; u < updates.length; u++) lines[this.originOf[u]!]!.push(u);
    for (const line of lines) line.sort((a, b) => this.countOf[a]! - this.countOf[b]!);
    this.lines = lines;
    this.positionOf = new Int32Array(updates.length);
    for (const line of lines) for (const [i, u] of line.entries()) this.positionOf[u] = i;
    this.breaks = lines.map((line) =>
      line.slice(1).flatMap((next, i) => (this.knew(next, line[i]!) ? [] : i)),
    );
  }

  counts(vector: VersionVector): Counts {
    const counts = new Int32Array(this.origins.size);
    for (const [origin, o] of this.origins) counts[o] = vector[origin] ?? 0;
    return counts;
  }

  /** Whether the counts include update `u`. */
  includes(counts: Counts, u: number): boolean {
    return counts[this.originOf[u]!]! >= this.countOf[u]!;
  }

  /** Whether `earlier` is in the causal context of `later`. */
  knew(later: number, earlier: number): boolean {
    return later !== earlier && this.includes(this.saw[later]!, earlier);
  }

  /** The causal context of `u`: the updates that its replica had delivered. */
  sawOf(u: number): Counts {
    return this.saw[u]!;
  }

  /**
   * Yields the updates in `counts`, other than `except`, that are not covered by their origin's next update. An update
   * is covered if that next update is also in `counts`, is not `except`, and has the update in its causal context.
   */
  *latest(counts: Counts, except: number): IterableIterator<number> {
    for (const [o, line] of this.lines.entries()) {
      const end = firstIndex(0, line.length, (i) => !this.includes(counts, line[i]!));
      const positions = new Set([end - 1, ...this.breaks[o]!]);
      if (this.originOf[except] === o) positions.add(this.positionOf[except]! - 1);
      for (const i of [...positions].sort((a, b) => b - a))
        if (i >= 0 && i < end && line[i] !== except) yield line[i]!;
    }
  }
}

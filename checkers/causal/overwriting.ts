import { cyclicComponents, Edges, shortCycle } from '../structures/digraph.ts';
import { INITIAL, type Sessions } from './sessions.ts';
import type { WritesByKey } from './writes-by-key.ts';

/**
 * Read-then-write pairs: a session read the write `from[i]`, and its next write to the same key was `to[i]`.
 * Writes are identified by their index in `WritesByKey.writes`.
 */
export interface Overwriting {
  readonly from: Int32Array;
  /** Pairs with the same `to` are contiguous. */
  readonly to: Int32Array;
  /** For each write, the index of the first pair that has it as `to`, or -1. */
  readonly firstPair: Int32Array;
  /** For each write, 1 if its session had read a written value of the key before. */
  readonly overwrites: Uint8Array;
}

export function overwritingOf(
  { count, start, key, writer }: Sessions,
  { placeOf, writes }: WritesByKey,
): Overwriting {
  const from: number[] = [];
  const to: number[] = [];
  const overwrites = new Uint8Array(writes.length);
  const firstPair = new Int32Array(writes.length).fill(-1);
  for (let s = 0; s < count; s++) {
    /** For each key, the writes read since the session last wrote the key. */
    const readsByKey = new Map<number, Set<number>>();
    for (let op = start[s]!; op < start[s + 1]!; op++) {
      const x = key[op]!;
      const readWrites = readsByKey.get(x);
      const writeIndex = placeOf[writer[op]!]!;
      if (writer[op] !== op) {
        if (writer[op] === INITIAL) continue;
        if (readWrites === undefined) readsByKey.set(x, new Set([writeIndex]));
        else readWrites.add(writeIndex);
      } else if (readWrites !== undefined) {
        overwrites[writeIndex] = 1;
        if (readWrites.size > 0) firstPair[writeIndex] = from.length;
        for (const earlier of readWrites) to[from.push(earlier) - 1] = writeIndex;
        readWrites.clear();
      }
    }
  }
  return { from: Int32Array.from(from), to: Int32Array.from(to), overwrites, firstPair };
}

/** Finds a cycle of writes to one key, in which the writer of each had read or written the previous one. */
export function overwritingCycle(
  { slotOf, writes }: WritesByKey,
  { from, to }: Overwriting,
): number[] | undefined {
  const edges = new Edges();
  for (let i = 0; i < from.length; i++) edges.add(from[i]!, to[i]!);
  for (let i = 1; i < writes.length; i++)
    if (slotOf[writes[i - 1]!] === slotOf[writes[i]!]) edges.add(i - 1, i);
  const graph = edges.graph(writes.length);
  const [component] = cyclicComponents(graph);
  if (component === undefined) return undefined;
  return shortCycle(graph, component, () => false).map((edge) => writes[graph.to[edge]!]!);
}

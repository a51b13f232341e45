import { components } from '../graph/components.ts';
import { type Graph, RW, VIA } from '../graph/graph.ts';
import type { Walk } from '../graph/path-search.ts';

/**
 * Returns the strongly connected components that contain an anti-dependency. If `walk.blocks`
 * forbids an anti-dependency after some edge kinds, the components are computed on a product graph with two
 * copies of each node: one where an anti-dependency may follow, and one where it may not.
 */
export function componentsWithRw(graph: Graph, walk: Walk): Int32Array[] {
  if (walk.blocks === 0) return withRw(graph, components(graph, walk), 0);
  const tangles = withRw(graph, components(productGraph(graph, walk.blocks), walk), graph.size);
  return tangles.map((states) => Int32Array.from(new Set(states.map((state) => state % graph.size))).sort());
}

/** Keeps the node sets that contain both ends of an anti-dependency. The edge's target is looked up as node `to + offset`. */
function withRw({ size, first, to, kind }: Graph, sets: readonly Int32Array[], offset: number): Int32Array[] {
  const label = new Int32Array(size + offset);
  sets.forEach((nodes, i) => {
    for (const v of nodes) label[v] = i + 1;
  });
  return sets.filter((nodes) => nodes.some((v) => v < size && hasRwInsideSet(v)));

  function hasRwInsideSet(v: number): boolean {
    for (let e = first[v]!; e < first[v + 1]!; e++) {
      if (kind[e] === RW && label[to[e]! + offset] === label[v]) return true;
    }
    return false;
  }
}

/** Builds the product graph: node `v` allows an anti-dependency next, and node `size + v` does not. */
function productGraph(graph: Graph, blocks: number): Graph {
  const { size } = graph;
  const edges = graph.to.length;
  const first = new Int32Array(2 * size + 1);
  const to = new Int32Array(2 * edges);
  const kind = new Uint16Array(2 * edges);
  let end = 0;
  for (let copy = 0; copy < 2; copy++) {
    for (let v = 0; v < size; v++) {
      first[copy * size + v] = end;
      for (let e = graph.first[v]!; e < graph.first[v + 1]!; e++) {
        const k = graph.kind[e]!;
        if (copy === 1 && k === RW) continue;
        to[end] = graph.to[e]! + (k === VIA ? copy * size : (k & blocks) === 0 ? 0 : size);
        kind[end++] = k;
      }
    }
  }
  first[2 * size] = end;
  return {
    size: 2 * size,
    txnCount: graph.txnCount,
    first,
    to,
    kind,
    witness: to,
    next: doubled(graph.next),
    after: doubled(graph.after),
  };
}

function doubled(column: Int32Array): Int32Array {
  const out = new Int32Array(column.length * 2);
  out.set(column);
  out.set(column, column.length);
  return out;
}

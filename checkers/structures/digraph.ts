/** A directed graph on the nodes 0 to `size - 1`. Node `v` has the edges `first[v]` to `first[v + 1] - 1`. */
export interface Digraph {
  readonly size: number;
  readonly first: Int32Array;
  readonly to: Int32Array;
  /** Each edge's index in the `Edges` from which the graph was built. */
  readonly label: Int32Array;
}

/** A growable list of edges. Edge `e` goes from `from[e]` to `to[e]`. */
export class Edges {
  count = 0;
  from = new Int32Array(16);
  to = new Int32Array(16);

  /** Adds an edge and returns its number. */
  add(from: number, to: number): number {
    if (this.count === this.from.length) {
      this.from = doubled(this.from);
      this.to = doubled(this.to);
    }
    this.from[this.count] = from;
    this.to[this.count] = to;
    return this.count++;
  }

  /** The graph of the edges so far. */
  graph(size: number): Digraph {
    const first = new Int32Array(size + 1);
    for (let e = 0; e < this.count; e++) first[this.from[e]! + 1]!++;
    for (let v = 0; v < size; v++) first[v + 1]! += first[v]!;
    const next = first.slice(0, size);
    const to = new Int32Array(this.count);
    const label = new Int32Array(this.count);
    for (let e = 0; e < this.count; e++) {
      const at = next[this.from[e]!]!++;
      to[at] = this.to[e]!;
      label[at] = e;
    }
    return { size, first, to, label };
  }
}

function doubled(array: Int32Array<ArrayBuffer>): Int32Array<ArrayBuffer> {
  const larger = new Int32Array(2 * array.length);
  larger.set(array);
  return larger;
}

/** The strongly connected components with a cycle, smallest first (Tarjan 1972, without recursion). */
export function cyclicComponents({ size, first, to }: Digraph): number[][] {
  const found: number[][] = [];
  /** One-based discovery number: 0 if undiscovered, and infinite once the node's component is complete. */
  const discovery = new Float64Array(size);
  const low = new Float64Array(size);
  const cursor = first.slice(0, size);
  const path: number[] = [];
  const stack: number[] = [];
  let discovered = 0;
  const enter = (v: number): void => {
    discovery[v] = low[v] = ++discovered;
    path.push(v);
    stack.push(v);
  };
  const complete = (v: number): void => {
    const members = stack.splice(stack.lastIndexOf(v));
    for (const w of members) discovery[w] = Number.POSITIVE_INFINITY;
    const hasCycle = members.length > 1 || to.subarray(first[v]!, first[v + 1]!).includes(v);
    if (hasCycle) found.push(members);
  };
  for (let root = 0; root < size; root++) {
    if (discovery[root] !== 0) continue;
    enter(root);
    while (path.length > 0) {
      const v = path[path.length - 1]!;
      if (cursor[v]! < first[v + 1]!) {
        const w = to[cursor[v]!++]!;
        if (discovery[w] === 0) enter(w);
        else if (discovery[w]! < low[v]!) low[v] = discovery[w]!;
        continue;
      }
      path.pop();
      if (low[v] === discovery[v]) complete(v);
      else {
        const parent = path[path.length - 1]!;
        if (low[v]! < low[parent]!) low[parent] = low[v]!;
      }
    }
  }
  return found.sort((a, b) => a.length - b.length);
}

/** Number of start nodes per component from which a shortest cycle is searched. */
const CYCLE_SOURCES = 16;

/**
 * Returns a short cycle in a strongly connected component, as the indexes of its edges in `graph.to`. Edges for which
 * `isFree` holds do not count towards its length. The cycle is shortest if the component has at most 16 nodes.
 */
export function shortCycle(
  graph: Digraph,
  component: readonly number[],
  isFree: (edge: number) => boolean,
): number[] {
  const inside = new Uint8Array(graph.size);
  for (const v of component) inside[v] = 1;
  const stride = Math.max(1, Math.floor(component.length / CYCLE_SOURCES));
  let best: number[] = [];
  let bestCost = Number.POSITIVE_INFINITY;
  for (let i = 0; i < component.length && i / stride < CYCLE_SOURCES; i += stride) {
    const cycle = cycleThrough(graph, inside, component[i]!, isFree);
    const cost = cycle.filter((edge) => !isFree(edge)).length;
    if (cycle.length > 0 && cost < bestCost) {
      best = cycle;
      bestCost = cost;
    }
  }
  return best;
}

/** Finds a short path from `source` back to itself, by breadth-first search in which free edges cost nothing. */
function cycleThrough(
  { size, first, to }: Digraph,
  inside: Uint8Array,
  source: number,
  isFree: (edge: number) => boolean,
): number[] {
  /** For each node, the edge by which it was reached, and that edge's source. */
  const via = new Int32Array(size).fill(-1);
  const before = new Int32Array(size);
  let level = [source];
  while (level.length > 0) {
    const nextLevel: number[] = [];
    // Free edges append to `level` during this loop.
    for (let i = 0; i < level.length; i++) {
      const v = level[i]!;
      for (let e = first[v]!; e < first[v + 1]!; e++) {
        const w = to[e]!;
        if (inside[w] === 0 || via[w]! >= 0) continue;
        via[w] = e;
        before[w] = v;
        if (w === source) return traceCycle(source, via, before);
        (isFree(e) ? level : nextLevel).push(w);
      }
    }
    level = nextLevel;
  }
  return [];
}

function traceCycle(source: number, via: Int32Array, before: Int32Array): number[] {
  const edges: number[] = [];
  let v = source;
  do {
    edges.push(via[v]!);
    v = before[v]!;
  } while (v !== source);
  return edges.reverse();
}

/**
 * A directed acyclic graph that maintains a topological order as edges are added (Pearce and Kelly 2006, "A dynamic
 * topological sort algorithm for directed acyclic graphs"). Edges are removed in reverse order of addition.
 *
 * Example: in the order a, b, c, a new edge c → a points backwards. If a reaches c, the edge would close a cycle.
 * Otherwise c and its ancestors move ahead of a and its descendants; only nodes between the two ends are visited.
 */
export class AcyclicGraph {
  /** Each node's index in the topological order. */
  readonly place: Int32Array;
  /** Inverse of `place`. */
  private readonly nodeAt: Int32Array;
  readonly from: number[] = [];
  readonly to: number[] = [];
  /** Caller-defined label of each edge. */
  readonly label: number[] = [];
  /** Number of edges and nodes visited so far, for step budgets. */
  work = 0;
  private readonly firstOut: Int32Array;
  private readonly in: Int32Array;
  private readonly nextOut: number[] = [];
  private readonly nextIn: number[] = [];
  /** For each node, the last traversal that visited it, and the edge that led to it. */
  private readonly visited: Int32Array;
  private readonly viaEdge: Int32Array;
  private visit = 0;

  /** `order` is the initial order of the nodes. */
  constructor(order: ArrayLike<number>) {
    const size = order.length;
    this.place = new Int32Array(size);
    this.nodeAt = Int32Array.from(order);
    for (let i = 0; i < size; i++) this.place[order[i]!] = i;
    this.firstOut = new Int32Array(size).fill(-1);
    this.in = new Int32Array(size).fill(-1);
    this.visited = new Int32Array(size);
    this.viaEdge = new Int32Array(size);
  }

  /**
   * Adds an edge, unless it would close a cycle. In that case, returns the edges of the existing path from
   * `to` to `from`.
   */
  add(from: number, to: number, label: number): readonly number[] | undefined {
    if (from === to) return [];
    if (this.place[from]! > this.place[to]!) {
      const after = this.reachable(to, from);
      if (this.visited[from] === this.visit) return this.pathTo(from, to);
      this.reorder(this.reaching(from, to), after);
    }
    const edge = this.from.length;
    this.from.push(from);
    this.to.push(to);
    this.label.push(label);
    this.nextOut.push(this.firstOut[from]!);
    this.nextIn.push(this.in[to]!);
    this.firstOut[from] = edge;
    this.in[to] = edge;
    return undefined;
  }

  /** Removes all but the first `count` edges. */
  cut(count: number): void {
    while (this.from.length > count) {
      this.firstOut[this.from.pop()!] = this.nextOut.pop()!;
      this.in[this.to.pop()!] = this.nextIn.pop()!;
      this.label.pop();
    }
  }

  /** Breadth-first search from `start` over the nodes not ordered after `end`. Stops early if it reaches `end`. */
  private reachable(start: number, end: number): number[] {
    const { place, firstOut, nextOut, to, visited, viaEdge } = this;
    const last = place[end]!;
    const mark = ++this.visit;
    const found = [start];
    visited[start] = mark;
    for (let i = 0; i < found.length; i++) {
      for (let e = firstOut[found[i]!]!; e >= 0; e = nextOut[e]!) {
        this.work++;
        const v = to[e]!;
        if (visited[v] === mark || place[v]! > last) continue;
        visited[v] = mark;
        viaEdge[v] = e;
        if (v === end) return found;
        found.push(v);
      }
    }
    return found;
  }

  /** Backward search from `end` over the nodes not ordered before `start`. */
  private reaching(end: number, start: number): number[] {
    const { place, nextIn, from, visited } = this;
    const first = place[start]!;
    const mark = ++this.visit;
    const found = [end];
    visited[end] = mark;
    for (let i = 0; i < found.length; i++) {
      for (let e = this.in[found[i]!]!; e >= 0; e = nextIn[e]!) {
        this.work++;
        const v = from[e]!;
        if (visited[v] === mark || place[v]! < first) continue;
        visited[v] = mark;
        found.push(v);
      }
    }
    return found;
  }

  private pathTo(end: number, start: number): number[] {
    const edges: number[] = [];
    for (let v = end; v !== start; v = this.from[edges.at(-1)!]!) edges.push(this.viaEdge[v]!);
    return edges;
  }

  /** Reassigns the places of both node sets so that all of `before` precede all of `after`. */
  private reorder(before: readonly number[], after: readonly number[]): void {
    const { place, nodeAt } = this;
    const [first, second] = [before, after].map((nodes) => Int32Array.from(nodes, (v) => place[v]!).sort());
    const nodes = [...first!, ...second!].map((at) => nodeAt[at]!);
    this.work += nodes.length;
    let a = 0;
    let b = 0;
    for (const v of nodes) {
      const isFirst = b === second!.length || (a < first!.length && first![a]! < second![b]!);
      const at = isFirst ? first![a++]! : second![b++]!;
      place[v] = at;
      nodeAt[at] = v;
    }
  }
}

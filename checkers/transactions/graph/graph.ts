import { lowerBound } from '../../../src/core/binary-search.ts';

/** Kinds of dependency (Adya 1999, section 3.1): write-write, write-read and read-write. A set of kinds is a bit mask. */
export const WW = 1;
export const WR = 2;
export const RW = 4;
/**
 * An edge out of a junction. A junction is an auxiliary node that connects m readers to n writers with m + n
 * edges. The edge inherits the kind of the edge that entered the junction.
 */
export const VIA = 8;
/** Session order. Stored explicitly where only part of that order applies. */
export const SESSION = 16;
/** Real-time order: the source completed before the target began. Never stored. */
export const REALTIME = 32;
/** Commit order: a reader saw the source, which wrote a key, but read that key from the target. */
export const COMMIT = 64;
/** A guessed order of versions that no transaction read. It can prove that a valid order exists, but never that none exists. */
export const GUESSED = 128;

/**
 * A dependency graph of transactions, in compressed sparse row form. Only dependencies are stored as edges.
 * Session order is implicit in `next`. Real-time order is implicit in `after`, because transactions are
 * numbered in invocation order.
 */
export interface Graph {
  /** Number of nodes. Transactions are numbered first, then junctions. */
  readonly size: number;
  readonly txnCount: number;
  /** Edges of node `v`: `first[v] <= e < first[v + 1]`. */
  readonly first: Int32Array;
  readonly to: Int32Array;
  readonly kind: Uint16Array;
  /** For each edge, a micro-operation that shows the dependency: the read for `WR` and `RW`, a write of the key for `WW`. */
  readonly witness: Int32Array;
  /** The next transaction of the same session, or -1. */
  readonly next: Int32Array;
  /** The first transaction that began after this transaction ended, or `txnCount` if there is none. */
  readonly after: Int32Array;
}

/** Selects the edges that a search follows. */
export interface Orders {
  /** Bit mask of the kinds of stored edges. */
  readonly kinds: number;
  readonly session: boolean;
  readonly realtime: boolean;
}

/** Collects edges, then sorts them by their source. */
export class GraphBuilder {
  private readonly txnCount: number;
  private junctions = 0;
  private edges = 0;
  private source: Int32Array;
  private target: Int32Array;
  private kind: Uint16Array;
  private witness: Int32Array;

  /** `expected` is the estimated number of edges. */
  constructor(txnCount: number, expected = 64) {
    this.txnCount = txnCount;
    this.source = new Int32Array(expected);
    this.target = new Int32Array(expected);
    this.kind = new Uint16Array(expected);
    this.witness = new Int32Array(expected);
  }

  junction(): number {
    return this.txnCount + this.junctions++;
  }

  edge(from: number, to: number, kind: number, witness: number): void {
    if (from === to) return;
    const e = this.edges++;
    if (e === this.source.length) this.grow();
    this.source[e] = from;
    this.target[e] = to;
    this.kind[e] = kind;
    this.witness[e] = witness;
  }

  build(next: Int32Array, after: Int32Array): Graph {
    const size = this.txnCount + this.junctions;
    const { edges, source } = this;
    const first = new Int32Array(size + 1);
    for (let e = 0; e < edges; e++) first[source[e]! + 1]!++;
    for (let v = 0; v < size; v++) first[v + 1]! += first[v]!;
    const cursor = first.slice(0, size);
    const to = new Int32Array(edges);
    const kind = new Uint16Array(edges);
    const witness = new Int32Array(edges);
    for (let e = 0; e < edges; e++) {
      const slot = cursor[source[e]!]!++;
      to[slot] = this.target[e]!;
      kind[slot] = this.kind[e]!;
      witness[slot] = this.witness[e]!;
    }
    return {
      size,
      txnCount: this.txnCount,
      first,
      to,
      kind,
      witness,
      next: padded(next, size, -1),
      after: padded(after, size, this.txnCount),
    };
  }

  private grow(): void {
    const larger = this.source.length * 2 + 64;
    this.source = extended(this.source, new Int32Array(larger));
    this.target = extended(this.target, new Int32Array(larger));
    this.kind = extended(this.kind, new Uint16Array(larger));
    this.witness = extended(this.witness, new Int32Array(larger));
  }
}

/** Extends a per-transaction column to cover the junctions. */
function padded(column: Int32Array, size: number, filler: number): Int32Array {
  if (column.length === size) return column;
  const out = new Int32Array(size).fill(filler);
  out.set(column);
  return out;
}

function extended<A extends { set(from: A): void }>(from: A, to: A): A {
  to.set(from);
  return to;
}

/** Calls `visit` for each transaction that is known to directly overwrite a version of `v`, following junctions. */
export function eachNewer(graph: Graph, v: number, visit: (w: number, witness: number) => void): void {
  const stack: [node: number, witness: number][] = [[v, -1]];
  for (let entry = stack.pop(); entry !== undefined; entry = stack.pop()) {
    const [node, inheritedWitness] = entry;
    for (let e = graph.first[node]!; e < graph.first[node + 1]!; e++) {
      if ((graph.kind[e]! & (WW | VIA)) === 0) continue;
      const witness = graph.kind[e] === WW ? graph.witness[e]! : inheritedWitness;
      if (graph.to[e]! < graph.txnCount) visit(graph.to[e]!, witness);
      else stack.push([graph.to[e]!, witness]);
    }
  }
}

/** Copies the graph with only the edges of `kinds`, plus the edges that `add` emits. */
export function extendedWith(
  graph: Graph,
  kinds: number,
  add: (edge: (from: number, to: number, kind: number, witness: number) => void) => void,
): Graph {
  const builder = new GraphBuilder(graph.size, graph.to.length);
  for (let v = 0; v < graph.size; v++) {
    for (let e = graph.first[v]!; e < graph.first[v + 1]!; e++) {
      if ((graph.kind[e]! & (kinds | VIA)) !== 0)
        builder.edge(v, graph.to[e]!, graph.kind[e]!, graph.witness[e]!);
    }
  }
  add((from, to, kind, witness) => builder.edge(from, to, kind, witness));
  return { ...builder.build(graph.next, graph.after), txnCount: graph.txnCount };
}

/** A subgraph whose nodes are renumbered in their original order. */
export interface Part {
  readonly graph: Graph;
  /** The number of each node in the whole graph. */
  readonly nodes: Int32Array;
}

/** Returns the subgraph induced by `nodes`, which must be sorted. */
export function induced(whole: Graph, nodes: Int32Array): Part {
  const txnCount = lowerBound(nodes, whole.txnCount);
  const builder = new GraphBuilder(nodes.length);
  const next = new Int32Array(nodes.length).fill(-1);
  const after = new Int32Array(nodes.length).fill(txnCount);
  for (let i = 0; i < nodes.length; i++) {
    const v = nodes[i]!;
    for (let e = whole.first[v]!; e < whole.first[v + 1]!; e++) {
      const to = indexOf(nodes, whole.to[e]!);
      if (to >= 0) builder.edge(i, to, whole.kind[e]!, whole.witness[e]!);
    }
    if (whole.next[v]! >= 0) next[i] = indexOf(nodes, whole.next[v]!);
    after[i] = Math.min(lowerBound(nodes, whole.after[v]!), txnCount);
  }
  return { nodes, graph: { ...builder.build(next, after), txnCount } };
}

function indexOf(sorted: Int32Array, value: number): number {
  const i = lowerBound(sorted, value);
  return sorted[i] === value ? i : -1;
}

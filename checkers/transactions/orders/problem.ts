import { OK } from '../../../histories/op.ts';
import { lowerBound } from '../../../src/core/binary-search.ts';
import type { Chains } from '../graph/chains.ts';
import { WR } from '../graph/graph.ts';
import type { CycleEdge } from '../graph/path-search.ts';
import type { KnownOrder } from '../input/known-order.ts';
import { firstWrite, READ, type Transactions, WRITE } from '../input/micro-operations.ts';
import { INITIAL, NONE, type ReadsFrom, sourceTxn } from '../input/reads-from.ts';

/** A key and its writers, whose order may be only partly known. */
export interface OpenKey {
  readonly key: number;
  /** Transactions, by their number in the problem. */
  readonly writers: readonly number[];
  /** Reads of each writer's version, indexed like `writers`. */
  readonly readers: readonly (readonly Reader[])[];
  /** Reads of the initial version. */
  readonly initialReaders: readonly Reader[];
}

export interface Reader {
  readonly txn: number;
  readonly op: number;
}

/**
 * A subset of the committed transactions for which version orders are searched. Omitting transactions only
 * removes constraints, so a subset with no valid order refutes the whole history.
 */
export interface OrderProblem {
  readonly txns: Transactions;
  /** The number of each transaction in the whole history, sorted. */
  readonly nodes: Int32Array;
  readonly keys: readonly OpenKey[];
  readonly readsFrom: readonly CycleEdge[];
  /** Whether each transaction writes anything. */
  readonly updates: readonly boolean[];
  readonly sessions: Chains;
  /** Whether `key.writers[before]` is known to precede `key.writers[after]`. */
  isKnown(key: OpenKey, before: number, after: number): boolean;
  inSession(a: number, b: number): boolean;
  inRealTime(a: number, b: number): boolean;
}

export function orderProblem(
  txns: Transactions,
  readsFrom: ReadsFrom,
  chains: Chains,
  nodes: Int32Array,
  isKnown: KnownOrder,
): OrderProblem {
  const localIndex = new Map<number, number>();
  nodes.forEach((t, i) => {
    localIndex.set(t, i);
  });
  const keys = new Map<number, { writers: number[]; readers: Reader[][]; initialReaders: Reader[] }>();
  const keyOf = (key: number) => {
    let found = keys.get(key);
    if (found === undefined) keys.set(key, (found = { writers: [], readers: [], initialReaders: [] }));
    return found;
  };
  const edges: CycleEdge[] = [];
  const eachOp = (visit: (i: number, o: number) => void) => {
    for (let i = 0; i < nodes.length; i++) {
      for (let o = txns.firstOp[nodes[i]!]!; o < txns.firstOp[nodes[i]! + 1]!; o++) visit(i, o);
    }
  };
  eachOp((i, o) => {
    if (txns.opKind[o] !== WRITE) return;
    const { writers, readers } = keyOf(txns.opKey[o]!);
    if (writers.at(-1) === i) return;
    writers.push(i);
    readers.push([]);
  });
  eachOp((i, o) => {
    if (txns.opKind[o] !== READ || readsFrom.source[o] === NONE) return;
    const { writers, readers, initialReaders } = keyOf(txns.opKey[o]!);
    const source = sourceTxn(txns, readsFrom, o);
    if (source === INITIAL) initialReaders.push({ txn: i, op: o });
    const from = localIndex.get(source);
    if (from === undefined) return;
    readers[indexIn(writers, from)]!.push({ txn: i, op: o });
    if (from !== i) edges.push({ from, to: i, kind: WR, witness: o });
  });
  const openKeys = [...keys].map(([key, rest]) => ({ key, ...rest }));
  return {
    txns,
    nodes,
    keys: openKeys,
    readsFrom: edges,
    updates: Array.from(nodes, (t) => openKeys.some(({ key }) => firstWrite(txns, t, key) >= 0)),
    sessions: chains,
    isKnown: ({ key, writers }, before, after) =>
      isKnown(key, nodes[writers[before]!]!, nodes[writers[after]!]!),
    inSession: (a, b) => {
      const [s, t] = [nodes[a]!, nodes[b]!];
      return chains.chain[s] === chains.chain[t] && chains.place[s]! < chains.place[t]!;
    },
    inRealTime: (a, b) => txns.status[nodes[a]!] === OK && txns.after[nodes[a]!]! <= nodes[b]!,
  };
}

/** Index of `item` in a sorted list. */
function indexIn(list: readonly number[], item: number): number {
  return lowerBound(list, item, 0, list.length - 1);
}

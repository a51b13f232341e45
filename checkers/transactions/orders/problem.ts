// Builds the input of the search for version orders. A key's version order is the order in which its writes took
// effect. Transactions have two numberings: a global number in the whole history, and a local number, which is an
// index into `nodes`.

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
  /** The local numbers of the transactions that write the key, ascending. */
  readonly writers: readonly number[];
  /** Reads of each writer's version, indexed like `writers`. */
  readonly readers: readonly (readonly Reader[])[];
  /** Reads of the initial version. */
  readonly initialReaders: readonly Reader[];
}

/**
 * A read: the local number of its transaction, and the index of the micro-operation (a single read or write) in
 * `txns`.
 */
export interface Reader {
  readonly txn: number;
  readonly op: number;
}

/**
 * A subset of the committed transactions for which version orders are searched. Omitting transactions only
 * removes constraints, so if a subset has no valid order, neither has the whole history.
 */
export interface OrderProblem {
  readonly txns: Transactions;
  /** The global number of each transaction in the subset, ascending. */
  readonly nodes: Int32Array;
  readonly keys: readonly OpenKey[];
  /** Write-read (`WR`) edges, each from a writer to a transaction that read its value. */
  readonly readsFrom: readonly CycleEdge[];
  /** Whether each transaction writes anything. */
  readonly updates: readonly boolean[];
  /** The transactions of each client session, in order. */
  readonly sessions: Chains;
  /** Whether `key.writers[before]` is known to precede `key.writers[after]`. */
  isKnown(key: OpenKey, before: number, after: number): boolean;
  /** Whether `a` precedes `b` in the same session. Both are local numbers. */
  inSession(a: number, b: number): boolean;
  /** Whether `a` committed before `b` was invoked. Both are local numbers. */
  inRealTime(a: number, b: number): boolean;
}

/** Builds the problem for the transactions whose global numbers are in `nodes`. */
export function orderProblem(
  txns: Transactions,
  readsFrom: ReadsFrom,
  chains: Chains,
  nodes: Int32Array,
  isKnown: KnownOrder,
): OrderProblem {
  const localIndex = new Map<number, number>();
  nodes.forEach((globalTxn, localTxn) => {
    localIndex.set(globalTxn, localTxn);
  });
  const keys = new Map<number, { writers: number[]; readers: Reader[][]; initialReaders: Reader[] }>();
  const entryOf = (key: number) => {
    let entry = keys.get(key);
    if (entry === undefined) keys.set(key, (entry = { writers: [], readers: [], initialReaders: [] }));
    return entry;
  };
  const edges: CycleEdge[] = [];
  const forEachMicroOp = (visit: (localTxn: number, opIndex: number) => void) => {
    for (let localTxn = 0; localTxn < nodes.length; localTxn++) {
      for (
        let opIndex = txns.firstOp[nodes[localTxn]!]!;
        opIndex < txns.firstOp[nodes[localTxn]! + 1]!;
        opIndex++
      )
        visit(localTxn, opIndex);
    }
  };
  forEachMicroOp((localTxn, opIndex) => {
    if (txns.opKind[opIndex] !== WRITE) return;
    const { writers, readers } = entryOf(txns.opKey[opIndex]!);
    if (writers.at(-1) === localTxn) return;
    writers.push(localTxn);
    readers.push([]);
  });
  forEachMicroOp((localTxn, opIndex) => {
    if (txns.opKind[opIndex] !== READ || readsFrom.source[opIndex] === NONE) return;
    const { writers, readers, initialReaders } = entryOf(txns.opKey[opIndex]!);
    const source = sourceTxn(txns, readsFrom, opIndex);
    if (source === INITIAL) initialReaders.push({ txn: localTxn, op: opIndex });
    const from = localIndex.get(source);
    // Only a writer in the subset gets a reader and an edge.
    if (from === undefined) return;
    readers[sortedIndexOf(writers, from)]!.push({ txn: localTxn, op: opIndex });
    if (from !== localTxn) edges.push({ from, to: localTxn, kind: WR, witness: opIndex });
  });
  const openKeys = [...keys].map(([key, accesses]) => ({ key, ...accesses }));
  return {
    txns,
    nodes,
    keys: openKeys,
    readsFrom: edges,
    updates: Array.from(nodes, (globalTxn) =>
      openKeys.some(({ key }) => firstWrite(txns, globalTxn, key) >= 0),
    ),
    sessions: chains,
    isKnown: ({ key, writers }, before, after) =>
      isKnown(key, nodes[writers[before]!]!, nodes[writers[after]!]!),
    inSession: (a, b) => {
      const [globalA, globalB] = [nodes[a]!, nodes[b]!];
      return (
        chains.chain[globalA] === chains.chain[globalB] && chains.place[globalA]! < chains.place[globalB]!
      );
    },
    // `txns.after` holds the first transaction that was invoked after each transaction completed.
    inRealTime: (a, b) => txns.status[nodes[a]!] === OK && txns.after[nodes[a]!]! <= nodes[b]!,
  };
}

/** Index of `item` in a sorted list. */
function sortedIndexOf(list: readonly number[], item: number): number {
  return lowerBound(list, item, 0, list.length - 1);
}

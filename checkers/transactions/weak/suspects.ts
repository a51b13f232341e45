import type { Chains } from '../graph/chains.ts';
import { components } from '../graph/components.ts';
import { COMMIT, extendedWith, type Graph, WR, WW } from '../graph/graph.ts';
import { topologicalOrder } from '../graph/topological-order.ts';
import { READ, type Transactions } from '../input/micro-operations.ts';
import { INITIAL, NONE, type ReadsFrom, sourceTxn } from '../input/reads-from.ts';
import type { WrittenKeys } from '../input/written-keys.ts';
import { causalCommits } from './causal-commits.ts';
import type { WeakInput } from './input.ts';
import { observedParts } from './observed-parts.ts';
import type { WeakModel } from './visibility.ts';

/** The part of a history that contains all violations of a weak model. */
export interface Suspects {
  /** The transactions and junctions that lie on a cycle of the commit order, sorted. */
  readonly nodes: Int32Array;
  /** Reads of initial versions that may be stale. */
  readonly stale: readonly number[];
}

export function isEmpty({ nodes, stale }: Suspects): boolean {
  return nodes.length === 0 && stale.length === 0;
}

/** Finds the suspects by checking causal consistency, the strongest of the weak models. */
export function causalSuspects(input: WeakInput, sessions: Chains): Suspects {
  const { txns, readsFrom, graph } = input;
  const order = topologicalOrder(graph, { kinds: WR, session: true });
  // Vector clocks need an acyclic happened-before. Without it, every transaction is a suspect.
  if (order === undefined) return allSuspects(input);
  const { edges, stale } = causalCommits(txns, readsFrom, sessions, order, input.bytes);
  const commitGraph = extendedWith(graph, WW | WR, (edge) => {
    for (let i = 0; i < edges.count; i++) edge(edges.from[i]!, edges.to[i]!, COMMIT, -1);
  });
  return { nodes: nodesOnCycles(commitGraph, true), stale };
}

function allSuspects({ txns, readsFrom, graph }: WeakInput): Suspects {
  const stale = [];
  for (let o = 0; o < txns.opKind.length; o++) if (readsFrom.source[o] === INITIAL) stale.push(o);
  return { nodes: Int32Array.from({ length: graph.size }, (_, v) => v), stale };
}

/**
 * Finds the suspects for models in which a transaction sees only the transactions that it read from and its session
 * predecessors.
 */
export function directSuspects(
  { txns, readsFrom, graph }: WeakInput,
  models: readonly WeakModel[],
  sessions: Chains,
  written: WrittenKeys,
): Suspects {
  const kinds = models.map(({ kind }) => kind);
  const stale: number[] = [];
  const commitGraph = extendedWith(graph, WW | WR, (edge) => {
    const emit = (visible: number, read: number) => {
      const source = sourceTxn(txns, readsFrom, read);
      if (source === INITIAL) stale.push(read);
      else edge(visible, source, COMMIT, read);
    };
    if (kinds.some((kind) => kind.startsWith('fractured-read')))
      observedParts(txns, readsFrom, written, false, emit);
    if (kinds.some((kind) => kind.startsWith('observed')))
      observedParts(txns, readsFrom, written, true, emit);
    if (kinds.includes('fractured-read-process')) missedOwnWrites(txns, readsFrom, sessions, emit);
  });
  const session = models.some((model) => model.order !== 'commits');
  return { nodes: nodesOnCycles(commitGraph, session), stale };
}

/** Returns the nodes that lie on a cycle, sorted. */
function nodesOnCycles(graph: Graph, session: boolean): Int32Array {
  const sccs = components(graph, { kinds: WW | WR | COMMIT, session, realtime: false });
  return Int32Array.from(sccs.flatMap((nodes) => [...nodes])).sort();
}

/** Emits each read that missed its own session's last write of the key. Earlier writes add no constraints. */
function missedOwnWrites(
  { opKind, opKey, firstOp, keyNames, ...txns }: Transactions,
  readsFrom: ReadsFrom,
  { count, first, members }: Chains,
  emit: (visible: number, read: number) => void,
): void {
  const writer = new Int32Array(keyNames.length);
  const writerSession = new Int32Array(keyNames.length).fill(-1);
  for (let s = 0; s < count; s++) {
    for (let i = first[s]!; i < first[s + 1]!; i++) {
      const t = members[i]!;
      for (let o = firstOp[t]!; o < firstOp[t + 1]!; o++) {
        const key = opKey[o]!;
        if (opKind[o] !== READ || readsFrom.source[o] === NONE || writerSession[key] !== s) continue;
        const source = readsFrom.source[o]!;
        if (source === INITIAL || txns.opTxn[source] !== writer[key]) emit(writer[key]!, o);
      }
      for (let o = firstOp[t]!; o < firstOp[t + 1]!; o++) {
        if (opKind[o] === READ) continue;
        writer[opKey[o]!] = t;
        writerSession[opKey[o]!] = s;
      }
    }
  }
}

/** Returns the reads whose source is one of the transactions in `nodes`. */
export function readsFromAny(txns: Transactions, readsFrom: ReadsFrom, nodes: Int32Array): number[] {
  const isMember = new Uint8Array(txns.size);
  for (const v of nodes) if (v < txns.size) isMember[v] = 1;
  const reads = [];
  for (let o = 0; o < txns.opKind.length; o++) {
    if (readsFrom.source[o]! >= 0 && isMember[sourceTxn(txns, readsFrom, o)] === 1) reads.push(o);
  }
  return reads;
}

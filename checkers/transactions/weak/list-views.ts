import { anyCycle } from '../cycles/cycles.ts';
import { type Chains, sessionChains } from '../graph/chains.ts';
import { components } from '../graph/components.ts';
import { type Graph, GraphBuilder, induced, RW, WR, WW } from '../graph/graph.ts';
import type { CycleEdge } from '../graph/path-search.ts';
import { OUT_OF_STEPS, type Steps } from '../graph/steps.ts';
import { type KeyAccesses, keyAccesses } from '../input/key-accesses.ts';
import { READ, type Transactions, WRITE } from '../input/micro-operations.ts';
import type { ReadsFrom } from '../input/reads-from.ts';
import { sessionSuccessors } from '../input/sessions.ts';
import type { WriteIndex } from '../input/write-index.ts';
import { isPrefix } from '../lists/versions.ts';
import type { ViewSearch } from './view-search.ts';

/** The edges that one session's view must respect: the dependencies from its reads, and every session's order. */
const VIEW = { kinds: WW | WR | RW, session: true, realtime: false, blocks: 0 };

/**
 * Checks PRAM for lists (Lipton and Sandberg 1988): each session needs an order of all transactions that
 * respects every session's order and explains its own reads. A list shows which appends preceded its reader
 * and in which order, so no search is needed: the only possible violation is a cycle. Different sessions may
 * see different orders.
 */
export function listViews(
  txns: Transactions,
  readsFrom: ReadsFrom,
  writes: WriteIndex,
  steps: Steps,
): ViewSearch {
  const next = sessionSuccessors(txns, readsFrom.committed);
  const sessions = sessionChains(txns, readsFrom.committed);
  const accesses = keyAccesses(txns, readsFrom, sessions);
  const cycles: (readonly CycleEdge[])[] = [];
  for (let session = 0; session < sessions.count; session++) {
    const reads = readsOf(txns, sessions, session);
    if (reads.length === 0) continue;
    steps.spend(txns.size);
    const view = new ListView(txns, writes, accesses, steps);
    for (const read of reads) view.add(read);
    const graph = view.finish(next);
    if (steps.exhausted) return { reason: OUT_OF_STEPS };
    const [scc] = components(graph, VIEW).sort((a, b) => a.length - b.length);
    if (scc === undefined) continue;
    const part = induced(graph, scc);
    const toWholeGraph = (v: number) => part.nodes[v]!;
    const cycle = anyCycle(part.graph, VIEW, steps) ?? [];
    cycles.push(cycle.map((edge) => ({ ...edge, from: toWholeGraph(edge.from), to: toWholeGraph(edge.to) })));
  }
  return { cycles };
}

function readsOf({ firstOp, opKind }: Transactions, { first, members }: Chains, session: number): number[] {
  const reads: number[] = [];
  for (let i = first[session]!; i < first[session + 1]!; i++) {
    const t = members[i]!;
    for (let o = firstOp[t]!; o < firstOp[t + 1]!; o++) if (opKind[o] === READ) reads.push(o);
  }
  return reads;
}

/** Builds the dependency graph that one session's reads imply. */
class ListView {
  private readonly txns: Transactions;
  private readonly writes: WriteIndex;
  private readonly accesses: KeyAccesses;
  private readonly steps: Steps;
  private readonly builder: GraphBuilder;
  /** The session's last read of each key. */
  private readonly last = new Map<number, number>();

  constructor(txns: Transactions, writes: WriteIndex, accesses: KeyAccesses, steps: Steps) {
    this.txns = txns;
    this.writes = writes;
    this.accesses = accesses;
    this.steps = steps;
    this.builder = new GraphBuilder(txns.size);
  }

  /** Adds a read. If it extends the previous read of the key, only the new elements are processed. */
  add(read: number): void {
    const { lists, opKey } = this.txns;
    const key = opKey[read]!;
    const previousRead = this.last.get(key);
    this.last.set(key, read);
    const extendsPrevious = previousRead !== undefined && isPrefix(lists[previousRead]!, lists[read]!);
    const from = extendsPrevious ? lists[previousRead]!.length : 0;
    if (previousRead !== undefined && extendsPrevious) this.addNext(previousRead, read);
    else if (previousRead !== undefined) this.addUnseen(previousRead);
    this.addOrder(read, from);
  }

  finish(next: Int32Array): Graph {
    for (const read of this.last.values()) this.addUnseen(read);
    return this.builder.build(next, this.txns.after);
  }

  /** Chains the writers of the elements from index `from` on, and orders the last one before the reader. */
  private addOrder(read: number, from: number): void {
    const { opTxn, lists } = this.txns;
    const { length } = lists[read]!;
    this.steps.spend(length - from);
    let previous = this.writerOf(read, from - 1);
    for (let i = from; i < length; i++) {
      const writer = this.writerOf(read, i);
      if (writer < 0) continue;
      if (previous >= 0 && writer !== opTxn[read]) this.builder.edge(previous, writer, WW, read);
      if (writer !== opTxn[read]) previous = writer;
    }
    if (previous >= 0) this.builder.edge(previous, opTxn[read]!, WR, read);
  }

  /** Orders `read` before the writer of the first element that `later` adds to it. */
  private addNext(read: number, later: number): void {
    const writer = this.writerOf(later, this.txns.lists[read]!.length);
    if (writer >= 0) this.builder.edge(this.txns.opTxn[read]!, writer, RW, read);
  }

  /** Orders `read` before all appends that it does not contain. */
  private addUnseen(read: number): void {
    const { firstWriter, writers } = this.accesses;
    const { opTxn, opKey, lists } = this.txns;
    const key = opKey[read]!;
    const seen = new Set(lists[read]!.map((_, i) => this.writeOf(read, i)));
    this.steps.spend(seen.size + firstWriter[key + 1]! - firstWriter[key]!);
    for (let i = firstWriter[key]!; i < firstWriter[key + 1]!; i++) {
      const t = writers[i]!;
      if (t !== opTxn[read] && this.appended(t, key, (write) => !seen.has(write)))
        this.builder.edge(opTxn[read]!, t, RW, read);
    }
  }

  private appended(t: number, key: number, matches: (write: number) => boolean): boolean {
    const { firstOp, opKind, opKey } = this.txns;
    for (let o = firstOp[t]!; o < firstOp[t + 1]!; o++) {
      if (opKind[o] === WRITE && opKey[o] === key && matches(o)) return true;
    }
    return false;
  }

  private writeOf(read: number, i: number): number {
    return this.writes.find(this.txns.opKey[read]!, this.txns.values.id(this.txns.lists[read]![i]));
  }

  /** The transaction that appended element `i` of the list that `read` returned, or -1. */
  private writerOf(read: number, i: number): number {
    const write = i < 0 ? -1 : this.writeOf(read, i);
    return write < 0 ? -1 : this.txns.opTxn[write]!;
  }
}

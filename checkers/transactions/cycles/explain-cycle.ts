import type { Key } from '../../../histories/op.ts';
import type { Edge } from '../../checker.ts';
import type { AnomalyDetails } from '../../findings.ts';
import { joined, type Phrase, phrase, type Words } from '../../history/phrase.ts';
import { COMMIT, REALTIME, RW, SESSION, WR, WW } from '../graph/graph.ts';
import type { CycleEdge } from '../graph/path-search.ts';
import { eventOf, events, type Transactions } from '../input/micro-operations.ts';
import { beginText, endText, keyOf, readText, txnName, writeName } from '../wording.ts';
import type { Cycle } from './cycles.ts';

/** Explanation of a dependency, and the other transactions that are evidence for it. */
export interface Reason {
  readonly text: Words;
  readonly shownBy: readonly number[];
}

/** Workload-specific explanations of dependencies. */
export interface Reasons {
  ww(edge: CycleEdge): Reason;
  wr(edge: CycleEdge): Reason;
  rw(edge: CycleEdge): Reason;
  /**
   * Describes an anti-dependency as a missed write: what `edge.to` did, and what `edge.from` saw ("read x =
   * [1, 2] and missed that append").
   */
  missed(edge: CycleEdge): { readonly did: Words; readonly saw: string };
  /** The evidence for a `wr` edge, as a clause: "T5 read x = 4, which T3 wrote". */
  saw(edge: CycleEdge): Words;
  /** The write of transaction `t` to the key of micro-operation `o`. */
  writeOf(t: number, o: number): number;
}

/** A counterexample with its explanation. */
export interface ExplainedCounterexample extends AnomalyDetails {
  readonly message: Words;
  /** Event indices of the transactions that prove it. */
  readonly ops: readonly number[];
}

/** An edge of a cycle with its explanation. */
export interface ExplainedEdge extends CycleEdge {
  readonly text: Words;
}

/** The conclusion of an argument that orders transactions in a cycle. */
export function cycleConclusion(txns: Transactions, cycle: readonly CycleEdge[]): Phrase {
  const names = [...cycle, cycle[0]!].map(({ from }) => txnName(txns, from));
  return phrase`These constraints form the cycle ${joined(names, ' → ')}, so no valid order exists.`;
}

/** Explains a cycle step by step. */
export function explainCycle(
  txns: Transactions,
  { edges }: Cycle,
  reasons: Reasons,
): ExplainedCounterexample {
  const steps = edges.map((edge) => ({ ...edge, ...reasonOf(txns, edge, reasons) }));
  const shownBy = steps.flatMap((step) => step.shownBy);
  const stale = staleRead(txns, edges, reasons);
  if (stale !== undefined) return cycleCounterexample(txns, stale, steps, shownBy);

  const text = joined(
    steps.map(({ text }) => text),
    ' ',
  );
  return cycleCounterexample(txns, phrase`${text} ${cycleConclusion(txns, edges)}`, steps, shownBy);
}

/** Builds the counterexample for a cycle. `shownBy` lists other transactions that are evidence for its edges. */
export function cycleCounterexample(
  txns: Transactions,
  message: Words,
  cycle: readonly ExplainedEdge[],
  shownBy: readonly number[],
): ExplainedCounterexample {
  const members = cycle.map(({ from }) => from);
  const edges = cycle.map(({ from, to, kind, text }) => {
    return { from: eventOf(txns, from), to: eventOf(txns, to), kind: nameOf(kind), text };
  });
  return { ...counterexampleOf(txns, message, [...members, ...shownBy]), edges, keys: keysOf(txns, cycle) };
}

/** The keys that these dependencies involve. */
export function keysOf(txns: Transactions, edges: readonly CycleEdge[]): Key[] {
  return edges.flatMap(({ witness }) => (witness < 0 ? [] : (keyOf(txns, witness) ?? [])));
}

export function counterexampleOf(
  txns: Transactions,
  message: Words,
  members: readonly number[],
): ExplainedCounterexample {
  return { message, ops: events(txns, members) };
}

/** Public name of an edge kind. A commit-order edge is reported as `ww`. */
function nameOf(kind: number): Edge['kind'] {
  if (kind === WR) return 'wr';
  if (kind === RW) return 'rw';
  if (kind === SESSION) return 'process';
  return kind === REALTIME ? 'realtime' : 'ww';
}

/** Why one transaction comes before another, in a sentence. */
export function reasonOf(txns: Transactions, edge: CycleEdge, reasons: Reasons): Reason {
  if (edge.kind === WW) return reasons.ww(edge);
  if (edge.kind === WR) return reasons.wr(edge);
  if (edge.kind === RW) return reasons.rw(edge);
  const [from, to] = [txnName(txns, edge.from), txnName(txns, edge.to)];
  if (edge.kind === COMMIT) {
    const reader = txnName(txns, txns.opTxn[edge.witness]!);
    return {
      text: phrase`${from} precedes ${to}, because ${reader} had already seen ${writeName(txns, reasons.writeOf(edge.from, edge.witness))} when it ${readText(txns, edge.witness)}, the version of ${to}.`,
      shownBy: [txns.opTxn[edge.witness]!],
    };
  }
  const why =
    edge.kind === SESSION
      ? `process ${processOf(txns, edge.from)} ran them in that order`
      : phrase`${from} was acknowledged at ${endText(txns, edge.from)} and ${to} began at ${beginText(txns, edge.to)}`;
  return { text: phrase`${from} precedes ${to}, because ${why}.`, shownBy: [] };
}

/** The process that ran transaction `t`. */
export function processOf(txns: Transactions, t: number): number {
  return txns.history.process[eventOf(txns, t)]!;
}

/**
 * Describes the most common cycle as a stale read: a later transaction missed an acknowledged write. Returns
 * undefined for other cycles.
 */
export function staleRead(
  txns: Transactions,
  edges: readonly CycleEdge[],
  reasons: Reasons,
): Phrase | undefined {
  if (edges.length !== 2) return undefined;
  const missed = edges.find((edge) => edge.kind === RW);
  const order = edges.find((edge) => edge.kind === SESSION || edge.kind === REALTIME);
  if (missed === undefined || order === undefined) return undefined;
  const { did, saw } = reasons.missed(missed);
  const reader = txnName(txns, missed.from);
  const done = endText(txns, missed.to);
  const begun = txns.invoke[missed.from]! < 0 ? 'later' : `at ${beginText(txns, missed.from)}`;
  const who =
    order.kind === SESSION
      ? `, which the same process began ${begun},`
      : `, which began at ${beginText(txns, missed.from)},`;
  return phrase`${did} was acknowledged at ${done}, but ${reader}${who} ${saw}.`;
}

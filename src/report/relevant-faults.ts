import type { Anomaly } from '../../checkers/checker.ts';
import { propertyOf } from '../../checkers/glossary/anomalies.ts';
import { type FaultSpan, hadEffect } from '../../checkers/history/fault-spans.ts';
import { groupsOf } from '../../histories/group-events.ts';
import type { History } from '../../histories/history.ts';
import { destroys, killsProcess, losesUnsyncedWrites } from '../core/faults/kinds.ts';
import type { Nanos } from '../core/world/nanos.ts';
import { struckAt } from './cluster-timeline/fault-effect.ts';
import { decisiveEvents } from './decisive-events.ts';
import { type LostWrite, lostWriteOf } from './lost-write.ts';
import { type ProofRow, rowAround } from './proof-row.ts';
import { eventOf, violationTime } from './violation-time.ts';

/** The faults that may have caused a violation. */
export interface RelevantFaults {
  /** The faults, ordered with the most likely cause first. */
  readonly spans: readonly FaultSpan[];
  /** A heading that says how the faults were selected. Absent if they are simply the faults that were active during the counterexample. */
  readonly title?: string;
  /** How many of the faults are worth showing. Default: all. */
  readonly likely?: number;
}

/** Whether a fault destroys data, in memory or on disk. `kill` is Jepsen's name. */
export function destroysData(kind: string): boolean {
  return kind === 'kill' || killsProcess(kind) || losesUnsyncedWrites(kind) || destroys(kind, 'data');
}

/** Selects and ranks the faults of a history for one violation. */
export function relevantFaults(
  anomaly: Anomaly,
  history: History,
  spans: readonly FaultSpan[],
): RelevantFaults {
  if (spans.length === 0) return { spans };
  if (anomaly.observations !== undefined) {
    const earlier = activeIn(spans, 0, violationTime(anomaly, history), history);
    return { spans: earlier.filter((span) => hadEffect(span, history)).reverse(), title: 'faults before it' };
  }
  const event = eventOf(anomaly, history);
  const lost = lostWriteOf(anomaly, history);
  if (lost?.operation !== undefined) {
    const between = afterWrite(lost, lost.operation.start, history, spans);
    const missedBy = event === undefined ? 'the first read that missed it' : 'the check';
    // A lost update is a conflict between writes, so it is not treated as a loss: the faults before the second write matter too.
    const isLoss = lost.isCertain && anomaly.kind !== 'lost-update' && between.spans.length > 0;
    if (isLoss || between.spans.some(({ kind }) => destroysData(kind)))
      return { ...between, title: `faults between the write and ${missedBy}` };
  }
  if (event !== undefined)
    return { spans: beforeEvent(event, anomaly.since ?? 0, history, spans), title: 'faults before it' };
  // A read on another node may only be stale, and a later fault may then have destroyed the value.
  const isLostAtMiss = lost?.isCertain && lost.missedOn === lost.node && anomaly.kind !== 'lost-update';
  return aroundOperations(anomaly, history, spans, isLostAtMiss ? lost.missed : evidentAt(anomaly, history));
}

/** When a counterexample showed its violation. A timeout shows nothing, except in a violation of liveness. */
function evidentAt(anomaly: Anomaly, history: History): Nanos {
  const isTimeout = ({ outcome }: ProofRow) => outcome === 'info' && propertyOf(anomaly.kind) === 'safety';
  const rows = withoutRecovery(anomaly).ops.map((i) => rowAround(history, i));
  return Math.max(...rows.map((row) => (isTimeout(row) ? row.start : (row.end ?? row.start))));
}

/** Omits the last read of a stale element, which only shows that the element was not lost. */
export function withoutRecovery(anomaly: Anomaly): Anomaly {
  const { kind, ops } = anomaly;
  return kind === 'stale' && ops.length > 2 ? { ...anomaly, ops: ops.slice(0, -1) } : anomaly;
}

/**
 * Selects the faults around the operations of a counterexample that struck by `latest`, in this order:
 * 1. For each kind, the latest fault that was active during the operations. Damage outlasts its fault, so a kind without an active
 * fault contributes its latest earlier fault on the network or on an involved node.
 * 2. If no fault was active, the latest earlier fault of each kind on any node.
 * 3. If only final reads reveal the violation, the next fault that destroyed data.
 * 4. The remaining active faults.
 */
function aroundOperations(
  anomaly: Anomaly,
  history: History,
  all: readonly FaultSpan[],
  latest: Nanos,
): RelevantFaults {
  const spans = activeIn(all, 0, latest, history);
  const rowsOf = (events: readonly number[]) =>
    events.map((i) => rowAround(history, i)).filter(({ process }) => process !== 'nemesis');
  const rows = rowsOf(decisiveEvents(anomaly, history));
  if (rows.length === 0) return { spans: [] };
  const endOf = (some: typeof rows) => Math.max(...some.map((row) => row.end ?? row.start));
  const [begin, end] = [Math.min(...rows.map(({ start }) => start)), endOf(rows)];
  const revealedAt = endOf(rowsOf(anomaly.ops));
  const nodes = new Set(rows.map(({ node }) => node));
  // Any operation may have reached the nodes without clients.
  for (const group of groupsOf(history))
    if (!group.hasClients) for (const node of group.nodes) nodes.add(node);
  const isInvolved = ({ node }: FaultSpan) => node === undefined || nodes.has(node);

  const active = activeIn(spans, begin, end, history).reverse();
  const effective = spans.filter((span) => hadEffect(span, history));
  const earlier = effective.filter((span) => span.end < begin).reverse();
  const later = effective.filter(
    (span) => span.begin > end && span.begin < revealedAt && destroysData(span.kind),
  );
  const next = later.find(isInvolved) ?? later[0];
  const suspects = new Set([
    ...firstOfEachKind([...active, ...earlier.filter(isInvolved)]),
    ...(active.length === 0 ? firstOfEachKind(earlier) : []),
    ...(next === undefined ? [] : [next]),
    ...active,
  ]);
  const isComplete = active.length === all.filter((span) => span.begin <= end && span.end >= begin).length;
  const areJustActive =
    end === revealedAt && isComplete && [...suspects].every((span, i) => span === active[i]);
  return { spans: [...suspects], ...(!areJustActive && { title: 'most relevant faults' }) };
}

function firstOfEachKind(spans: readonly FaultSpan[]): FaultSpan[] {
  const firsts = new Map<string, FaultSpan>();
  for (const span of spans) if (!firsts.has(span.kind)) firsts.set(span.kind, span);
  return [...firsts.values()];
}

function activeIn(spans: readonly FaultSpan[], from: Nanos, to: Nanos, history: History): FaultSpan[] {
  return spans.filter((span) => struckAt(span, history) <= to && span.end >= from);
}

/**
 * Ranks the faults between a write and the read that missed it. The scores are:
 * - 5: the first destructive fault on the node that took the write; 4: the first on any other node.
 * - 3: another kind of fault that was active during the write; 1 if it began later.
 * - 2: a further destructive fault of a different kind on a node; 0 if it repeats the kind, since nothing is left to destroy.
 * - 0: any fault that ended before the value was last read.
 * Among equal scores, earlier faults come first, because a write is most vulnerable before it is synced and replicated.
 * The best partition comes at least second, since it can lose a write that no crash has touched.
 */
function afterWrite(
  lost: LostWrite,
  start: Nanos,
  history: History,
  spans: readonly FaultSpan[],
): RelevantFaults {
  const { seen = start, missed, node } = lost;
  const acknowledged = lost.operation?.end ?? start;
  const active = activeIn(spans, start, missed, history).filter((span) => hadEffect(span, history));
  const firstDestructiveOnNode = (span: FaultSpan) =>
    active.find((other) => destroysData(other.kind) && other.node === span.node && other.end >= seen);
  const score = (span: FaultSpan) => {
    if (span.end < seen) return 0;
    if (!destroysData(span.kind)) return span.begin <= acknowledged ? 3 : 1;
    if (firstDestructiveOnNode(span) !== span)
      return span.kind === firstDestructiveOnNode(span)?.kind ? 0 : 2;
    return span.node === node ? 5 : 4;
  };
  const byScore = ranked(active, score);
  const likely = byScore.filter((span) => score(span) > 0);
  const partition = likely.filter(({ kind }) => kind === 'network/cut').slice(0, 1);
  return {
    spans: [...new Set([...likely.slice(0, 1), ...partition, ...byScore])],
    ...(likely.length > 0 && { likely: likely.length }),
  };
}

/**
 * Selects the faults since an invariant last held or, if there were none, all earlier faults. The latest fault of each kind on each
 * node ranks higher, and highest if it hit the node of the event.
 */
function beforeEvent(
  event: number,
  since: Nanos,
  history: History,
  spans: readonly FaultSpan[],
): FaultSpan[] {
  const earlier = activeIn(spans, 0, history.time[event]!, history)
    .filter((span) => span.from < event && hadEffect(span, history))
    .reverse();
  const recent = earlier.filter(({ end }) => end >= since);
  const candidates = recent.length > 0 ? recent : earlier;
  const node = history.node(event);
  const isLatest = (span: FaultSpan) =>
    candidates.find(({ kind, node }) => kind === span.kind && node === span.node) === span;
  return ranked(
    candidates,
    (span) => Number(isLatest(span)) * (node !== undefined && span.node === node ? 2 : 1),
  );
}

/** Sorts faults by descending score. Equal scores keep their order. */
function ranked(spans: readonly FaultSpan[], score: (span: FaultSpan) => number): FaultSpan[] {
  const scores = new Map(spans.map((span) => [span, score(span)]));
  return spans.toSorted((a, b) => scores.get(b)! - scores.get(a)!);
}

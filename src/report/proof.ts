import type { Anomaly } from '../../checkers/checker.ts';
import { isUntimed } from '../../checkers/history/describe.ts';
import type { FaultSpan } from '../../checkers/history/fault-spans.ts';
import type { History } from '../../histories/history.ts';
import { type Key, NEMESIS } from '../../histories/op.ts';
import { HEAL } from '../core/controller/interpreter.ts';
import { type CallPlace, callPlaceIn } from '../core/faults/aim.ts';
import { type FileRanges, LATE_LOSS } from '../core/faults/storage/disk-event.ts';
import type { Nanos } from '../core/world/nanos.ts';
import { struckAt } from './cluster-timeline/fault-effect.ts';
import { type ProofRow, rowAround } from './proof-row.ts';
import { relevantFaults } from './relevant-faults.ts';

/** A fault that was active during a counterexample. */
export interface ProofFault {
  readonly kind: string;
  readonly value: unknown;
  readonly begin: Nanos;
  /** Absent when it was never repaired. */
  readonly end: Nanos | undefined;
  /** The files and bytes that it lost or damaged. */
  readonly damage?: readonly FileRanges[] | undefined;
  /** The call at which it struck. */
  readonly place?: CallPlace | undefined;
}

/** The counterexample of an anomaly: its operations and the faults around them. Plain data. */
export interface Proof {
  /** The object that the anomaly is about, if it is about one. */
  readonly key: Key | undefined;
  readonly operations: readonly ProofRow[];
  /** Whether the times are no more than the indices of the events. */
  readonly untimed: boolean;
  /** The faults that most likely caused the anomaly, in time order. */
  readonly faults: readonly ProofFault[];
  /** The number of further faults in the same period. */
  readonly moreFaults: number;
  /** The heading for `faults`. Absent if they are simply the faults that were active during the operations. */
  readonly faultsTitle?: string | undefined;
}

const MAX_FAULTS = 4;

/** Builds the counterexample of an anomaly. `spans` are all faults of the history. */
export function proofOf(anomaly: Anomaly, history: History, spans: readonly FaultSpan[]): Proof {
  const { spans: relevant, title, likely = MAX_FAULTS } = relevantFaults(anomaly, history, spans);
  const shown = relevant.slice(0, Math.min(likely, MAX_FAULTS)).sort((a, b) => a.from - b.from);
  return {
    key: anomaly.key,
    operations: proofRows(history, anomaly),
    untimed: isUntimed(history),
    faults: shown.map((span) => proofFault(span, history)),
    moreFaults: relevant.length - shown.length,
    ...(title !== undefined && shown.length > 0 && { faultsTitle: title }),
  };
}

export function proofFault(span: FaultSpan, history: History): ProofFault {
  const { kind, from, to, end, part } = span;
  const outcome = history.pair[from]! < 0 ? null : history.value(history.pair[from]!);
  const damage = damageIn(
    outcome === 'soon' && kind === 'disk/lose-unsynced' ? lateLoss(history, from) : outcome,
  );
  const { forever } = (history.value(from) ?? {}) as { readonly forever?: unknown };
  // The final healing ends every span, but does not restart a node that was killed permanently.
  const isPermanent = !Number.isFinite(end) || (forever === true && history.fName(to) === HEAL);
  const place = callPlaceIn(outcome);
  return {
    kind,
    value: part ?? history.value(from),
    begin: Math.min(struckAt(span, history), end),
    end: isPermanent ? undefined : end,
    ...(damage.length > 0 && { damage }),
    ...(place !== undefined && { place }),
  };
}

/** Finds the outcome of a delayed power loss (`afterCalls`), which the history records in a later event. */
function lateLoss(history: History, invocation: number): unknown {
  const { node } = history.value(invocation) as { readonly node?: string };
  for (let i = invocation; i < history.length; i++)
    if (history.fName(i) === LATE_LOSS && history.node(i) === node) return history.value(i);
  return null;
}

/** Extracts the damaged files and byte ranges from the outcome of a fault. In histories of other tools, the outcome may have any shape. */
function damageIn(outcome: unknown): FileRanges[] {
  if (Array.isArray(outcome)) return outcome.flatMap(damageIn);
  const { lost, file, ranges } = (outcome ?? {}) as Readonly<Record<string, unknown>>;
  if (Array.isArray(lost)) return damageIn(lost);
  const isRange = (range: unknown) =>
    Array.isArray(range) && range.length === 2 && range.every(Number.isFinite);
  return typeof file === 'string'
    ? [{ file, ranges: Array.isArray(ranges) ? ranges.filter(isRange) : [] }]
    : [];
}

/** The client operations of a counterexample, in order of invocation. */
function proofRows(history: History, { ops }: Anomaly): ProofRow[] {
  const rows = ops.filter((i) => history.process[i] !== NEMESIS).map((i) => rowAround(history, i));
  return [...new Map(rows.map((row) => [row.first, row])).values()].sort((a, b) => a.first - b.first);
}

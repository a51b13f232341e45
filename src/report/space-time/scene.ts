import { exactSpansOf } from '../../../checkers/history/fault-spans.ts';
import type { History } from '../../../histories/history.ts';
import { INVOKE, NEMESIS } from '../../../histories/op.ts';
import type { NodeId } from '../../core/faults/fault.ts';
import type { Endpoint, Sent } from '../../core/world/happening.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import { callPlaceAt, describeFault } from '../fault-table.ts';
import type { Proof } from '../proof.ts';
import { type ProofRow, rowOf } from '../proof-row.ts';

/** The maximum number of messages in a diagram. Later messages are omitted. */
const MAX_MESSAGES = 160;

/** The number of operations in the diagram of a run without violations. */
const FEW_OPERATIONS = 6;

/** The part of a run to draw: its operations, messages and faults. */
export interface Scene {
  readonly begin: Nanos;
  readonly end: Nanos;
  /** Clients first, then nodes. */
  readonly lanes: readonly Endpoint[];
  readonly operations: readonly ProofRow[];
  readonly messages: readonly Sent[];
  readonly faults: readonly SceneFault[];
}

export interface SceneFault {
  readonly kind: string;
  /** The affected node; undefined for a fault on links or on several nodes. */
  readonly node: NodeId | undefined;
  readonly begin: Nanos;
  readonly end: Nanos;
  readonly about: string;
}

/** The recorded messages and events of a run. */
export interface Observed {
  readonly history: History;
  readonly messages: readonly Sent[];
  readonly nodes: readonly NodeId[];
}

/** Builds the scene of a counterexample: its operations, and the messages that were sent while any of them was in flight. */
export function sceneOfProof({ operations }: Proof, observed: Observed): Scene {
  return sceneOf(operations, observed);
}

/** Builds a scene from the first few operations that succeeded. */
export function sceneOfBeginning(observed: Observed): Scene {
  const { history } = observed;
  const rows: ProofRow[] = [];
  for (let i = 0; i < history.length && rows.length < FEW_OPERATIONS; i++) {
    if (history.type[i] !== INVOKE || history.process[i] === NEMESIS) continue;
    const row = rowOf(history, i);
    if (row.outcome === 'ok') rows.push(row);
  }
  return sceneOf(rows, observed);
}

function sceneOf(operations: readonly ProofRow[], { history, messages, nodes }: Observed): Scene {
  const begin = Math.min(...operations.map(({ start }) => start));
  const end = Math.max(...operations.map((row) => row.end ?? row.start));
  const clients = [...new Set(operations.map(({ process }) => process))].sort(
    (a, b) => Number(a) - Number(b),
  );
  const lanes: Endpoint[] = [...clients.filter((process) => typeof process === 'number'), ...nodes];
  const isDuringOperation = (time: Nanos) =>
    operations.some((row) => time >= row.start && time <= (row.end ?? row.start));
  const shown = messages.filter(
    ({ from, to, time }) => isDuringOperation(time) && lanes.includes(from) && lanes.includes(to),
  );
  return {
    begin,
    end,
    lanes,
    operations,
    messages: shown.slice(0, MAX_MESSAGES),
    faults: faultsWithin(history, begin, end),
  };
}

function faultsWithin(history: History, begin: Nanos, end: Nanos): SceneFault[] {
  return exactSpansOf(history)
    .filter((span) => span.begin <= end && span.end >= begin)
    .map((span) => ({
      kind: span.kind,
      node: span.node,
      begin: Math.max(begin, span.begin),
      end: Math.min(end, span.end),
      about: `${span.kind} ${describeFault({ kind: span.kind, value: span.part ?? history.value(span.from), place: callPlaceAt(history, span.from) })}`,
    }));
}

import type { History } from '../../histories/history.ts';
import { INVOKE, type Key, OP_TYPES, type OpType, type Process } from '../../histories/op.ts';
import type { Nanos } from '../core/world/nanos.ts';

/** One operation of a counterexample, with both its events. Plain data, so that it can leave a worker thread. */
export interface ProofRow {
  /** The indices of its invocation and completion; equal if it never completed. */
  readonly first: number;
  readonly last: number;
  /** The number of its last event, which identifies the operation in reports. */
  readonly number: number;
  readonly start: Nanos;
  /** Undefined if it never completed. */
  readonly end: Nanos | undefined;
  readonly process: Process;
  readonly node: string | undefined;
  readonly f: string;
  readonly key: Key | undefined;
  /** The value of the invocation. */
  readonly asked: unknown;
  readonly outcome: OpType;
  /** The value of the completion, if the operation succeeded. */
  readonly answered: unknown;
  readonly error: string | undefined;
}

/** The operation to which event `i` belongs. */
export function rowAround(history: History, i: number): ProofRow {
  const isCompletion = history.type[i] !== INVOKE && history.pair[i]! >= 0;
  return rowOf(history, isCompletion ? history.pair[i]! : i);
}

/** The operation that event `i` invokes, or that it completes if no invocation was recorded. */
export function rowOf(history: History, i: number): ProofRow {
  const op = history.op(i);
  const end = history.pair[i]!;
  const last = end < 0 ? i : end;
  return {
    first: i,
    last,
    number: history.number(last),
    start: op.time,
    end: end < 0 ? (op.type === 'invoke' ? undefined : op.time) : history.time[end]!,
    process: op.process,
    node: history.node(last) ?? op.node,
    f: op.f,
    key: op.key,
    asked: op.value,
    outcome: OP_TYPES[history.type[last]!]!,
    answered: history.type[last] === INVOKE ? undefined : history.value(last),
    error: history.error(last),
  };
}

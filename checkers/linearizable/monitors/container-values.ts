import { FAIL, OK } from '../../../histories/op.ts';
import { int32Column } from '../columns.ts';
import { Interner } from '../intern.ts';
import { type Intervals, NEVER } from '../intervals.ts';

/** The names of the operations that insert (`put`) and remove (`take`) an element, such as `enqueue` and `dequeue`. */
export interface ContainerFunctions {
  readonly put: string;
  readonly take: string;
}

/**
 * The operations on one queue or stack, by element. Each element is put once and taken at most once. A row is
 * an operation's index in `Intervals`. A put of unknown outcome is included only if its element was taken;
 * otherwise it can be assumed to have failed.
 */
export interface ContainerValues {
  readonly count: number;
  /** Row of each element's put, in invocation order. */
  readonly put: Int32Array;
  /** Row of each element's take, or -1. */
  readonly take: Int32Array;
  /**
   * The interval in which each put takes effect. It starts at the put's invocation, and ends when the put or the
   * element's take completes, whichever is earlier.
   */
  readonly putCall: Int32Array;
  readonly putRet: Int32Array;
  /**
   * The interval in which each take takes effect. It starts once both the take and the element's put are invoked, and
   * ends when the take completes. Both bounds are `NEVER` if the element was not taken.
   */
  readonly takeCall: Int32Array;
  readonly takeRet: Int32Array;
  /** Rows of takes that found nothing. */
  readonly empty: readonly number[];
  /** Rows of takes with unknown outcome. */
  readonly pending: readonly number[];
}

/** A violation that involves one element and holds for every order. */
export type ValueViolation =
  | { readonly kind: 'never-put'; readonly take: number }
  | { readonly kind: 'taken-twice'; readonly put: number; readonly first: number; readonly second: number }
  | { readonly kind: 'taken-early'; readonly put: number; readonly take: number };

/** Factor that packs an event index and an element number into the 53 bits of a float. */
const SHIFT = 2 ** 22;

/**
 * Groups rows `from` to `to` by element. Returns undefined if an element is put twice or an operation has
 * another function.
 */
export function containerValues(
  intervals: Intervals,
  from: number,
  to: number,
  { put, take }: ContainerFunctions,
): ContainerValues | ValueViolation | undefined {
  const { history, call, ret, outcome } = intervals;
  const putCode = history.fCode(put);
  const takeCode = history.fCode(take);
  const ids = new Interner();
  const putById: number[] = [];
  const takeById: number[] = [];
  const successfulTakes: number[] = [];
  const empty: number[] = [];
  const pending: number[] = [];
  for (let row = from; row < to; row++) {
    const f = history.f[call[row]!]!;
    if (f === putCode) {
      if (outcome[row] === FAIL) continue;
      const id = ids.id(history.value(call[row]!));
      if (putById[id] !== undefined) return undefined;
      putById[id] = row;
    } else if (f !== takeCode) return undefined;
    else if (outcome[row] === FAIL) {
      if (history.error(ret[row]!) === 'empty') empty.push(row);
    } else if (outcome[row] !== OK) pending.push(row);
    else if (history.value(ret[row]!) === null || history.value(ret[row]!) === undefined) empty.push(row);
    else successfulTakes.push(row);
  }
  for (const row of successfulTakes) {
    const id = ids.id(history.value(ret[row]!));
    if (putById[id] === undefined) return { kind: 'never-put', take: row };
    if (takeById[id] !== undefined)
      return { kind: 'taken-twice', put: putById[id]!, first: takeById[id]!, second: row };
    if (ret[row]! < call[putById[id]!]!) return { kind: 'taken-early', put: putById[id]!, take: row };
    takeById[id] = row;
  }
  return columns(intervals, putById, takeById, empty, pending);
}

function columns(
  { call, ret }: Intervals,
  putById: readonly number[],
  takeById: readonly number[],
  empty: readonly number[],
  pending: readonly number[],
): ContainerValues {
  const kept: number[] = [];
  for (let id = 0; id < putById.length; id++) {
    if (ret[putById[id]!] !== NEVER || takeById[id] !== undefined) kept.push(id);
  }
  const takeRet = int32Column(kept, (id) => (takeById[id] === undefined ? NEVER : ret[takeById[id]!]!));
  const putCall = int32Column(kept, (id) => call[putById[id]!]!);
  return {
    count: kept.length,
    put: int32Column(kept, (id) => putById[id]!),
    take: int32Column(kept, (id) => takeById[id] ?? -1),
    putCall,
    putRet: int32Column(kept, (id, v) => Math.min(ret[putById[id]!]!, takeRet[v]!)),
    takeCall: int32Column(kept, (id, v) =>
      takeById[id] === undefined ? NEVER : Math.max(call[takeById[id]!]!, putCall[v]!),
    ),
    takeRet,
    empty,
    pending,
  };
}

/** Returns the elements sorted by `putRet`, the time by which each was definitely inserted. */
export function byPutReturn({ count, putRet }: ContainerValues): Int32Array {
  if (count > SHIFT)
    throw new RangeError(`a queue or stack has more than ${SHIFT} elements, which is the limit`);
  const keys = new Float64Array(count);
  for (let v = 0; v < count; v++) keys[v] = putRet[v]! * SHIFT + v;
  return int32Column(keys.sort(), (key) => key % SHIFT);
}

/** Restricts the operations to `elements`. Keeps the takes that found the container empty. */
export function onlyElements(values: ContainerValues, elements: ArrayLike<number>): ContainerValues {
  const column = (all: Int32Array) => int32Column(elements, (v) => all[v]!);
  return {
    count: elements.length,
    put: column(values.put),
    take: column(values.take),
    putCall: column(values.putCall),
    putRet: column(values.putRet),
    takeCall: column(values.takeCall),
    takeRet: column(values.takeRet),
    empty: values.empty,
    pending: [],
  };
}

/** Returns the elements that a successful take returned. */
export function takenElements({ take }: ContainerValues): number[] {
  const taken: number[] = [];
  for (let v = 0; v < take.length; v++) if (take[v]! >= 0) taken.push(v);
  return taken;
}

import type { History } from '../../../histories/history.ts';
import { INFO, INVOKE, OK } from '../../../histories/op.ts';
import { requireInvokedSteps } from '../../history/completed-steps.ts';
import { formatValue } from '../../history/describe.ts';
import { MalformedOp, malformed } from '../../history/malformed.ts';
import { type InitialValues, isInitial } from './initial-values.ts';
import { KeyIds, NIL, ValueIds } from './value-ids.ts';

export const READ = 0;
export const WRITE = 1;

/** The kind of micro-operations in a workload's transactions. */
export type Dialect = 'list-append' | 'rw-register';

/**
 * A history's transactions as columns, numbered in invocation order. Transactions without a recorded invocation come
 * first, because they may have begun at any earlier time. Failed and indeterminate transactions keep only their
 * writes, because their reads have no result.
 *
 * A micro-operation is one read or write, such as `["r", "x", 1]`. Transaction `t` has the micro-operations
 * `firstOp[t] <= o < firstOp[t + 1]`.
 */
export interface Transactions {
  readonly history: History;
  readonly dialect: Dialect;
  readonly size: number;
  /** Event indices of the invocation and the completion. At most one of the two is -1 (not recorded). */
  readonly invoke: Int32Array;
  readonly complete: Int32Array;
  /** `OK`, `FAIL` or `INFO`. A transaction without a completion is `INFO`. */
  readonly status: Uint8Array;
  /**
   * Session number, normally one per process. If a process continues after an indeterminate transaction, that
   * transaction gets a session of its own, because it may take effect at any later time.
   */
  readonly session: Int32Array;
  readonly sessionCount: number;
  /**
   * The first transaction invoked after this transaction completed. It is `size` if there is none, or the status is
   * not `OK`.
   */
  readonly after: Int32Array;
  readonly firstOp: Int32Array;
  /** The transaction of each micro-operation. */
  readonly opTxn: Int32Array;
  readonly opKind: Uint8Array;
  readonly opKey: Int32Array;
  /**
   * Id of the value written, or read from a register (`NIL` for the initial value). For a list read, the
   * list's length.
   */
  readonly opValue: Int32Array;
  /** The list that each list read returned. Undefined for other micro-operations. */
  readonly lists: readonly (readonly unknown[] | undefined)[];
  readonly keyNames: readonly unknown[];
  readonly values: ValueIds;
  readonly initial: InitialValues;
  readonly vocabulary?: Vocabulary | undefined;
}

/** Words for lists that model something else, such as the rows of a table. Each method returns undefined for a real list. */
export interface Vocabulary {
  /** Describes a read, such as `did not find row 4`. */
  read(key: unknown, list: readonly unknown[]): string | undefined;
  /** Such as `inserted row 4` and `insert of row 4`. */
  write(key: unknown, element: unknown): { readonly did: string; readonly noun: string } | undefined;
}

const EMPTY_LIST: readonly unknown[] = [];

/**
 * Extracts the transactions from a history. Throws `MalformedOp` for a value that is not a list of
 * micro-operations, and for a write of the initial value, which would make reads ambiguous. If another checker has
 * translated the history, completions need not repeat the steps of their invocations.
 */
export function readTransactions(
  history: History,
  dialect: Dialect,
  initial: InitialValues = {},
  isTranslated = false,
): Transactions {
  const frame = readFrame(history);
  const { size, status } = frame;
  const writeName = dialect === 'list-append' ? 'append' : 'w';
  const firstOp = new Int32Array(size + 1);
  // Count first: growing the columns would trigger garbage collections of a heap that holds the whole
  // history.
  let capacity = 0;
  for (let t = 0; t < size; t++) capacity += microOpsOf(history, frame, t).length;
  const opTxn = new Int32Array(capacity);
  const opKind = new Uint8Array(capacity);
  const opKey = new Int32Array(capacity);
  const opValue = new Int32Array(capacity);
  const lists = new Array<readonly unknown[] | undefined>(dialect === 'list-append' ? capacity : 0);
  const keys = new KeyIds();
  const values = new ValueIds();
  const hasInitialValues = initial.initial != null || initial.initialKeys !== undefined;
  let o = 0;
  for (let t = 0; t < size; t++) {
    firstOp[t] = o;
    for (const micro of microOpsOf(history, frame, t)) {
      if (!Array.isArray(micro))
        throw malformed(history, eventWithOps(history, frame, t), 'a list of micro-operations');
      // Array destructuring would create an iterator for each micro-operation.
      const { 0: kind, 1: key, 2: value } = micro as readonly unknown[];
      if (kind === 'r') {
        if (status[t] !== OK) continue;
        opKind[o] = READ;
        if (dialect === 'rw-register') {
          const isInitialValue = hasInitialValues ? isInitial(initial, key, value) : value == null;
          opValue[o] = isInitialValue ? NIL : values.id(value ?? null);
        } else {
          const list = value ?? EMPTY_LIST;
          if (!Array.isArray(list))
            throw malformed(history, eventWithOps(history, frame, t), 'reads of lists');
          opValue[o] = list.length;
          lists[o] = list;
        }
      } else if (kind === writeName && value != null) {
        if (hasInitialValues && isInitial(initial, key, value))
          throw new MalformedOp(
            `event ${history.number(eventWithOps(history, frame, t))} writes ${formatValue(value)} to key ${formatValue(key)}, ` +
              'which held that at first; this checker needs values that are written to a key once only',
          );
        opKind[o] = WRITE;
        opValue[o] = values.id(value);
      } else {
        const expected = `micro-operations ["r", key, ...] and ["${writeName}", key, value]`;
        throw malformed(history, eventWithOps(history, frame, t), expected);
      }
      opTxn[o] = t;
      opKey[o] = keys.id(key);
      o++;
    }
    if (status[t] === OK && !isTranslated) requireInvokedSteps(history, frame.complete[t]!);
  }
  firstOp[size] = o;
  const columns = {
    opTxn: opTxn.subarray(0, o),
    opKind: opKind.subarray(0, o),
    opKey: opKey.subarray(0, o),
    opValue: opValue.subarray(0, o),
  };
  return { history, dialect, ...frame, firstOp, ...columns, lists, keyNames: keys.names, values, initial };
}

/**
 * The event that holds a transaction's micro-operations: the completion if it has results, otherwise the
 * invocation.
 */
function eventWithOps(history: History, { status, invoke, complete }: Frame, t: number): number {
  const hasResults = status[t] === OK && history.value(complete[t]!) != null;
  return hasResults || invoke[t]! < 0 ? complete[t]! : invoke[t]!;
}

function microOpsOf(history: History, frame: Frame, t: number): readonly unknown[] {
  const event = eventWithOps(history, frame, t);
  const micros = history.value(event);
  if (!Array.isArray(micros)) throw malformed(history, event, 'a list of micro-operations');
  return micros;
}

type Frame = Pick<
  Transactions,
  'size' | 'invoke' | 'complete' | 'status' | 'session' | 'sessionCount' | 'after'
>;

/** Extracts each transaction's invocation, completion, status and session. */
function readFrame(history: History): Frame {
  const txn = history.fCode('txn');
  const { f, type, process, pair } = history;
  let size = 0;
  let uninvoked = 0;
  for (let i = 0; i < history.length; i++) {
    if (!begins(i)) continue;
    size++;
    if (type[i] !== INVOKE) uninvoked++;
  }
  const invoke = new Int32Array(size).fill(-1);
  const complete = new Int32Array(size).fill(-1);
  const status = new Uint8Array(size).fill(INFO);
  const session = new Int32Array(size);
  const after = new Int32Array(size).fill(size);
  const sessions = new Map<number, number>();
  const lastInSession: number[] = [];
  let sessionCount = 0;
  const txnByEvent = new Int32Array(history.length);
  let next = uninvoked;
  let nextUninvoked = 0;
  for (let i = 0; i < history.length; i++) {
    if (begins(i)) {
      const t = type[i] === INVOKE ? next++ : nextUninvoked++;
      if (type[i] === INVOKE) invoke[t] = i;
      let s = sessions.get(process[i]!);
      if (s === undefined) sessions.set(process[i]!, (s = sessionCount++));
      const previous = lastInSession[s];
      if (previous !== undefined && status[previous] === INFO) session[previous] = sessionCount++;
      if (previous !== undefined && previous > t) {
        // This transaction is numbered before an earlier transaction of its process, so it cannot share that session.
        session[t] = sessionCount++;
      } else {
        session[t] = s;
        lastInSession[s] = t;
      }
      txnByEvent[i] = t;
    }
    if (f[i] !== txn || process[i]! < 0 || type[i] === INVOKE) continue;
    const t = txnByEvent[pair[i]! < 0 ? i : pair[i]!]!;
    complete[t] = i;
    status[t] = type[i]!;
    if (type[i] === OK) after[t] = next;
  }
  return { size, invoke, complete, status, session, sessionCount, after };

  /** Whether event `i` starts a transaction: it is an invocation, or a completion without an invocation. */
  function begins(i: number): boolean {
    return f[i] === txn && process[i]! >= 0 && (type[i] === INVOKE || pair[i]! < 0);
  }
}

/** The event that represents a transaction in a counterexample: its completion, or else its invocation. */
export function eventOf(txns: Transactions, t: number): number {
  return txns.complete[t]! < 0 ? txns.invoke[t]! : txns.complete[t]!;
}

/** The sorted, distinct events that represent these transactions in a counterexample. */
export function events(txns: Transactions, members: readonly number[]): number[] {
  return [...new Set(members)].map((t) => eventOf(txns, t)).sort((a, b) => a - b);
}

/** Returns the acknowledged transactions in completion order. */
export function acknowledged({ history, size, status, complete }: Transactions): Int32Array {
  /** For each event, 1 + the transaction that it completes. This bucket sort is faster than a comparison sort. */
  const completed = new Int32Array(history.length);
  let count = 0;
  for (let t = 0; t < size; t++) {
    if (status[t] !== OK) continue;
    completed[complete[t]!] = t + 1;
    count++;
  }
  const out = new Int32Array(count);
  let end = 0;
  for (const t of completed) if (t > 0) out[end++] = t - 1;
  return out;
}

/** The first write of a transaction to a key, or -1. */
export function firstWrite({ firstOp, opKind, opKey }: Transactions, t: number, key: number): number {
  for (let o = firstOp[t]!; o < firstOp[t + 1]!; o++) if (opKind[o] === WRITE && opKey[o] === key) return o;
  return -1;
}

/** Whether write `o` is its transaction's last write to that key. */
export function isFinalWrite({ opTxn, opKind, opKey, firstOp }: Transactions, o: number): boolean {
  const end = firstOp[opTxn[o]! + 1]!;
  for (let p = o + 1; p < end; p++) if (opKind[p] === WRITE && opKey[p] === opKey[o]) return false;
  return true;
}

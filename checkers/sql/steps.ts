import type { History } from '../../histories/history.ts';
import { INVOKE, NEMESIS, OK } from '../../histories/op.ts';
import { requireInvokedSteps } from '../history/completed-steps.ts';
import { malformed } from '../history/malformed.ts';

/** An inclusive range of keys. */
export type Range = readonly [low: number, high: number];

/** A row holds a list. It exists once the first element has been appended. */
export type Row = readonly [key: number, elements: readonly unknown[]];

/** The members with keys in an inclusive range that are in one group. */
export type Predicate = readonly [low: number, high: number, group: number];

/** An update or a delete of a member. `found` is false if the statement matched no row. */
export type MemberChange =
  | readonly [f: 'update', key: number, group: number, found?: boolean | null]
  | readonly [f: 'delete', key: number, group: null, found?: boolean | null];

/** A micro-operation on the `members` table, whose keys are independent of the lists' keys. An insert adds consecutive keys. */
export type MemberStep =
  | MemberChange
  | readonly [f: 'insert', firstKey: number, groups: readonly number[]]
  | readonly [f: 'select', predicate: Predicate, keys: readonly number[] | null, method?: string];

/** A micro-operation of a SQL transaction. `method` names the access path or the kind of upsert. */
export type Step =
  | MemberStep
  | readonly [f: 'r', key: number, elements: readonly unknown[] | null, method?: string]
  | readonly [f: 'scan', range: Range, rows: readonly Row[] | null, method?: string]
  | readonly [f: 'append', key: number, element: number, method?: string]
  | readonly [f: 'append-rollback', key: number, element: number, method?: string];

/** A micro-operation of `list-append`. */
export type ListStep = readonly [f: 'r' | 'append', key: number | string, value: unknown];

/** The kinds of micro-operations that only this checker understands. */
export const SQL_MICROS: readonly string[] = ['scan', 'append-rollback', 'select'];

/** The method of a read that must return every write that was acknowledged before its transaction began. */
export const LATEST = 'latest';

/** An event of a transaction, with its micro-operations. */
export interface TransactionEvent {
  readonly event: number;
  readonly isAcknowledged: boolean;
  readonly steps: readonly Step[];
}

const EXPECTED =
  'micro-operations ["r", key, list], ["scan", [low, high], rows], ["append", key, number], ["append-rollback", key, number], ["insert", key, groups], ["update", key, group], ["delete", key, null] and ["select", [low, high, group], keys], with integer keys';

/** Returns the invocations and completions of all transactions. Throws `MalformedOp` for an invalid value. */
export function transactionEvents(history: History): TransactionEvent[] {
  const events: TransactionEvent[] = [];
  for (let event = 0; event < history.length; event++) {
    if (history.process[event] === NEMESIS || history.fName(event) !== 'txn') continue;
    const steps = history.value(event);
    const isAcknowledged = history.type[event] === OK;
    if (steps == null && !isAcknowledged && history.type[event] !== INVOKE) continue;
    if (!Array.isArray(steps) || !steps.every(isStep)) throw malformed(history, event, EXPECTED);
    if (isAcknowledged) requireInvokedSteps(history, event);
    events.push({ event, isAcknowledged, steps });
  }
  return events;
}

/** The rows that a micro-operation of an acknowledged transaction returned. */
export function rowsOf(step: Step): readonly Row[] {
  if (step[0] === 'r') return [[step[1], step[2] ?? []]];
  return step[0] === 'scan' ? (step[2] ?? []) : [];
}

export function isMemberStep(step: Step): step is MemberStep {
  return step[0] === 'select' || step[0] === 'insert' || step[0] === 'update' || step[0] === 'delete';
}

export function isStep(step: unknown): step is Step {
  if (!Array.isArray(step)) return false;
  const [f, key, value] = step as unknown[];
  if (f === 'scan')
    return areIntegers(key, 2) && (value == null || (Array.isArray(value) && value.every(isRow)));
  if (f === 'select') return areIntegers(key, 3) && (value == null || areIntegers(value));
  if (!Number.isSafeInteger(key)) return false;
  if (f === 'insert') return areIntegers(value);
  if (f === 'update') return Number.isSafeInteger(value);
  if (f === 'delete') return value === null;
  if (f === 'r') return value == null || Array.isArray(value);
  return (f === 'append' || f === 'append-rollback') && typeof value === 'number';
}

function areIntegers(list: unknown, length?: number): boolean {
  return Array.isArray(list) && list.length === (length ?? list.length) && list.every(Number.isSafeInteger);
}

function isRow(row: unknown): boolean {
  return Array.isArray(row) && Number.isSafeInteger(row[0]) && Array.isArray(row[1]);
}

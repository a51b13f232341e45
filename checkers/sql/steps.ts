import type { History } from '../../histories/history.ts';
import { INVOKE, NEMESIS, OK } from '../../histories/op.ts';
import { malformed } from '../history/malformed.ts';

/** An inclusive range of keys. */
export type Range = readonly [low: number, high: number];

/** A row holds a list. It exists once the first element has been appended. */
export type Row = readonly [key: number, elements: readonly unknown[]];

/** A micro-operation of a SQL transaction. `method` names the access path or the kind of upsert. */
export type Step =
  | readonly [f: 'r', key: number, elements: readonly unknown[] | null, method?: string]
  | readonly [f: 'scan', range: Range, rows: readonly Row[] | null, method?: string]
  | readonly [f: 'append', key: number, element: number, method?: string]
  | readonly [f: 'append-rollback', key: number, element: number, method?: string];

/** The method of a read that must return every append that was acknowledged before its transaction began. */
export const LATEST = 'latest';

/** An event of a transaction, with its micro-operations. */
export interface TransactionEvent {
  readonly event: number;
  readonly isAcknowledged: boolean;
  readonly steps: readonly Step[];
}

const EXPECTED =
  'micro-operations ["r", key, list], ["scan", [low, high], rows], ["append", key, number] and ["append-rollback", key, number], with integer keys';

/** The invocations and completions of all transactions. Throws a `MalformedOp` for a value of another shape. */
export function transactionEvents(history: History): TransactionEvent[] {
  const events: TransactionEvent[] = [];
  for (let event = 0; event < history.length; event++) {
    if (history.process[event] === NEMESIS || history.fName(event) !== 'txn') continue;
    const steps = history.value(event);
    const isAcknowledged = history.type[event] === OK;
    if (steps == null && !isAcknowledged && history.type[event] !== INVOKE) continue;
    if (!Array.isArray(steps) || !steps.every(isStep)) throw malformed(history, event, EXPECTED);
    events.push({ event, isAcknowledged, steps });
  }
  return events;
}

/** The rows that a micro-operation of an acknowledged transaction returned. */
export function rowsOf(step: Step): readonly Row[] {
  if (step[0] === 'r') return [[step[1], step[2] ?? []]];
  return step[0] === 'scan' ? (step[2] ?? []) : [];
}

function isStep(step: unknown): step is Step {
  if (!Array.isArray(step)) return false;
  const [f, key, value] = step as unknown[];
  if (f === 'scan') return isRange(key) && (value == null || (Array.isArray(value) && value.every(isRow)));
  if (!Number.isSafeInteger(key)) return false;
  if (f === 'r') return value == null || Array.isArray(value);
  return (f === 'append' || f === 'append-rollback') && typeof value === 'number';
}

function isRange(range: unknown): boolean {
  return Array.isArray(range) && range.length === 2 && range.every((end) => Number.isSafeInteger(end));
}

function isRow(row: unknown): boolean {
  return Array.isArray(row) && Number.isSafeInteger(row[0]) && Array.isArray(row[1]);
}

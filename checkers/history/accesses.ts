import type { History } from '../../histories/history.ts';
import type { Key } from '../../histories/op.ts';
import { requireInvokedSteps } from './completed-steps.ts';
import { describeOp, formatValue, nameOp } from './describe.ts';
import { malformed } from './malformed.ts';
import type { Operation } from './operations.ts';
import type { Phrase } from './phrase.ts';

const FUNCTIONS = new Map<unknown, string>([
  ['r', 'read'],
  ['w', 'write'],
  ['append', 'append'],
]);

/**
 * Splits a transaction into one operation per step: `read`, `write` or `append`. The steps share the transaction's events and
 * outcome. Any other operation is returned unchanged.
 */
export function accessesOf(history: History, op: Operation): Operation[] {
  if (op.f !== 'txn') return [op];
  const [event, steps] =
    op.outcome === 'ok' && op.result != null ? [op.end, op.result] : [op.begin, op.argument];
  if (!Array.isArray(steps) || !steps.every((step) => Array.isArray(step) && FUNCTIONS.has(step[0])))
    throw malformed(history, event, 'a list of micro-operations');
  if (op.outcome === 'ok') requireInvokedSteps(history, op.end);
  return (steps as [string, Key, unknown][]).map(([f, key, value]) => ({
    ...op,
    f: FUNCTIONS.get(f)!,
    key,
    argument: f === 'r' ? null : value,
    result: value,
  }));
}

/** The elements that a read of a set or a list returned. A collection that does not exist yet may be read as null. */
export function elementsOf(history: History, read: Operation): readonly unknown[] {
  const value = read.result ?? [];
  if (Array.isArray(value)) return value;
  throw malformed(
    history,
    read.event,
    history.fName(read.event) === 'txn' ? 'reads of lists' : 'an array of elements',
  );
}

/** Describes a result of `accessesOf`. A transaction is described by that one step. */
export function describeAccess(history: History, { f, key, result, event }: Operation): Phrase {
  if (history.fName(event) !== 'txn') return describeOp(history, event);
  const [name, value] = [formatValue(key), formatValue(result)];
  return nameOp(history, event, f === 'read' ? `read(${name}) = ${value}` : `${f}(${name}, ${value})`);
}

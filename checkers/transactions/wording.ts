import type { Key } from '../../histories/op.ts';
import { formatTime, formatValue } from '../history/describe.ts';
import { Phrase } from '../history/phrase.ts';
import { initialValue } from './input/initial-values.ts';
import { eventOf, type Transactions } from './input/micro-operations.ts';
import { NIL } from './input/value-ids.ts';

/** `T14`: the transaction whose completion (or invocation, where there is none) is numbered 14. */
export function txnName(txns: Transactions, t: number): Phrase {
  const event = eventOf(txns, t);
  return new Phrase([{ event: txns.history.origin(event), text: `T${txns.history.number(event)}` }]);
}

export function keyOf(txns: Transactions, o: number): Key | undefined {
  const key = txns.keyNames[txns.opKey[o]!];
  return typeof key === 'string' || typeof key === 'number' ? key : undefined;
}

/** The key of a micro-operation as text: `x`, `key 10`. */
export function keyText(txns: Transactions, o: number): string {
  const key = txns.keyNames[txns.opKey[o]!];
  return typeof key === 'string' && key !== '' ? key : `key ${formatValue(key)}`;
}

/** The value that a write wrote, or that a read of a register returned. */
export function valueText(txns: Transactions, o: number): string {
  const id = txns.opValue[o]!;
  const value =
    id === NIL ? initialValue(txns.initial, txns.keyNames[txns.opKey[o]!]) : txns.values.value(id);
  return formatValue(value);
}

/** Number of elements shown at each end of a long list. */
const SHOWN = 5;

/** The value that a read returned. */
export function resultText(txns: Transactions, o: number): string {
  const list = txns.lists[o];
  if (list === undefined) return valueText(txns, o);
  const shown =
    list.length <= 2 * SHOWN + 2
      ? list.map((element) => formatValue(element))
      : [
          ...list.slice(0, SHOWN).map((element) => formatValue(element)),
          '...',
          ...list.slice(-SHOWN).map((element) => formatValue(element)),
        ];
  return `[${shown.join(', ')}]`;
}

/** `read x = [1, 2]`. */
export function readText(txns: Transactions, o: number): string {
  return `read ${keyText(txns, o)} = ${resultText(txns, o)}`;
}

/** Formats the time of a transaction's invocation. */
export function beginText(txns: Transactions, t: number): string {
  return formatTime(txns.history.time[txns.invoke[t]!]!);
}

/** Formats the time of a transaction's completion. */
export function endText(txns: Transactions, t: number): string {
  return formatTime(txns.history.time[txns.complete[t]!]!);
}

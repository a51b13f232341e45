import type { Key } from '../../histories/op.ts';
import { formatTime, formatValue } from '../history/describe.ts';
import { Phrase, phrase } from '../history/phrase.ts';
import { initialValue } from './input/initial-values.ts';
import { eventOf, type Transactions, type Vocabulary } from './input/micro-operations.ts';
import { NIL } from './input/value-ids.ts';

/** Names a transaction by the event number of its completion, or else of its invocation: `T14`. */
export function txnName(txns: Transactions, t: number): Phrase {
  const event = eventOf(txns, t);
  return new Phrase([{ event: txns.history.origin(event), text: `T${txns.history.number(event)}` }]);
}

export function keyOf(txns: Transactions, o: number): Key | undefined {
  const key = txns.keyNames[txns.opKey[o]!];
  return typeof key === 'string' || typeof key === 'number' ? key : undefined;
}

/** Formats the key of a micro-operation: `x`, `key 10`. */
export function keyText(txns: Transactions, o: number): string {
  const key = txns.keyNames[txns.opKey[o]!];
  return typeof key === 'string' && key !== '' ? key : `key ${formatValue(key)}`;
}

/** Formats the value of a write, or of a register read. */
export function valueText(txns: Transactions, o: number): string {
  const id = txns.opValue[o]!;
  const value =
    id === NIL ? initialValue(txns.initial, txns.keyNames[txns.opKey[o]!]) : txns.values.value(id);
  return formatValue(value);
}

/** Number of elements shown at each end of a long list. */
const SHOWN_AT_EACH_END = 5;

/** Formats the value that a read returned. */
export function resultText(txns: Transactions, o: number): string {
  const list = txns.lists[o];
  if (list === undefined) return valueText(txns, o);
  const shown =
    list.length <= 2 * SHOWN_AT_EACH_END + 2
      ? list.map((element) => formatValue(element))
      : [
          ...list.slice(0, SHOWN_AT_EACH_END).map((element) => formatValue(element)),
          '...',
          ...list.slice(-SHOWN_AT_EACH_END).map((element) => formatValue(element)),
        ];
  return `[${shown.join(', ')}]`;
}

/** Formats a read: `read x = [1, 2]`. */
export function readText(txns: Transactions, o: number): string {
  const own = txns.vocabulary?.read(txns.keyNames[txns.opKey[o]!], txns.lists[o]!);
  return own ?? `read ${keyText(txns, o)} = ${resultText(txns, o)}`;
}

/** Formats a write: `appended 1 to x`, `wrote 1 to x`. */
export function wroteText(txns: Transactions, o: number): string {
  const verb = txns.dialect === 'list-append' ? 'appended' : 'wrote';
  return ownWords(txns, o)?.did ?? `${verb} ${valueText(txns, o)} to ${keyText(txns, o)}`;
}

/** Names a write: `T3's append of 1 to x`. A message that has just named the key can omit it. */
export function writeName(txns: Transactions, o: number, { withKey } = { withKey: true }): Phrase {
  const noun = txns.dialect === 'list-append' ? 'append' : 'write';
  const plain = `${noun} of ${valueText(txns, o)}${withKey ? ` to ${keyText(txns, o)}` : ''}`;
  return phrase`${txnName(txns, txns.opTxn[o]!)}'s ${ownWords(txns, o)?.noun ?? plain}`;
}

/** The vocabulary's words for a write, if it is not an append to a real list. */
export function ownWords(txns: Transactions, o: number): ReturnType<Vocabulary['write']> {
  return txns.vocabulary?.write(txns.keyNames[txns.opKey[o]!], txns.values.value(txns.opValue[o]!));
}

/** Formats the time of a transaction's invocation. */
export function beginText(txns: Transactions, t: number): string {
  return formatTime(txns.history.time[txns.invoke[t]!]!);
}

/** Formats the time of a transaction's completion. */
export function endText(txns: Transactions, t: number): string {
  return formatTime(txns.history.time[txns.complete[t]!]!);
}

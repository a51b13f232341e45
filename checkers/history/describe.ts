import type { History } from '../../histories/history.ts';
import { FAIL, INVOKE, type Key, NEMESIS, OK } from '../../histories/op.ts';
import { listed, type Mention, Phrase } from './phrase.ts';

const UNITS = [
  ['s', 1e9],
  ['ms', 1e6],
  ['us', 1e3],
] as const;

/** Formats `t` nanoseconds for display: `1.204 s`, `3.5 ms`, `0 s`. */
export function formatTime(t: number): string {
  for (const [unit, size] of UNITS) {
    if (Math.abs(t) >= size) return `${Math.round((t / size) * 1000) / 1000} ${unit}`;
  }
  return t === 0 ? '0 s' : `${t} ns`;
}

const MAX_VALUE_LENGTH = 80;

/**
 * Formats a value as JSON. Long values are truncated; a long list shows its first and last elements and its
 * length.
 */
export function formatValue(value: unknown): string {
  const text = value === undefined ? 'null' : (JSON.stringify(value) ?? String(value));
  if (text.length <= MAX_VALUE_LENGTH) return text;
  const ends = Array.isArray(value) ? abbreviate(value) : '';
  return ends !== '' && ends.length <= MAX_VALUE_LENGTH ? ends : `${text.slice(0, MAX_VALUE_LENGTH - 3)}...`;
}

/** Number of elements shown at each end of a long list. */
const SHOWN_AT_EACH_END = 4;

/** Abbreviates a list as `[1,2,3,4, ... 997,998,999,1000] (1000 elements)`. Returns '' for a short list. */
function abbreviate(values: readonly unknown[]): string {
  if (values.length <= 2 * SHOWN_AT_EACH_END) return '';
  const [first, last] = [values.slice(0, SHOWN_AT_EACH_END), values.slice(-SHOWN_AT_EACH_END)].map((end) =>
    JSON.stringify(end).slice(1, -1),
  );
  return `[${first}, ... ${last}] (${values.length} elements)`;
}

/**
 * The part of a response that is worth displaying. For a replicated object, this is its state without the
 * update metadata.
 */
export function displayedValue(answer: unknown): unknown {
  if (typeof answer !== 'object' || answer === null || Array.isArray(answer)) return answer;
  if ('state' in answer && ('updates' in answer || 'update' in answer)) return answer.state;
  return 'update' in answer && 'saw' in answer ? null : answer;
}

/** Formats a key as ` of key "x"`. Returns '' if there is no key. */
export function keySuffix(key: Key | undefined): string {
  return key === undefined ? '' : ` of key ${formatValue(key)}`;
}

/** Joins names: `a`, `a and b`, `a, b and c`. */
export function list(names: readonly string[]): string {
  return String(listed(names));
}

/** Formats a count with its noun: `1 read`, `2 reads`. */
export function count(n: number, noun: string): string {
  return `${n} ${noun}${n === 1 ? '' : 's'}`;
}

/**
 * Describes the operation that event `i` invokes or completes: `process 3's write("x", 7) at n2 (1.2 s to 1.31 s)`,
 * `process 4's read("x") = 7 at n1 (2 s to 2.1 s)`.
 */
export function describeOp(history: History, i: number): Phrase {
  return new Phrase([mentionOf(history, i)]);
}

/**
 * Refers to an operation without its argument and result, for a message that gives them in words: `process 1's poll at
 * n2 (2 s to 2.1 s)`. `noun` defaults to the operation's function.
 */
export function nameOp(history: History, i: number, noun = history.fName(i)): Phrase {
  return new Phrase([{ ...mentionOf(history, i), text: noun }]);
}

/** States what a client's operation did, as a clause: `process 3 wrote x = 7 at n2 (1.2 s to 1.31 s)`. */
export function narrateOp(history: History, i: number, did: string): Phrase {
  return new Phrase([{ ...mentionOf(history, i), by: `process ${history.process[i]}`, text: did }]);
}

function mentionOf(history: History, i: number): Mention {
  const other = history.pair[i]!;
  const isInvocation = history.type[i] === INVOKE;
  const begin = isInvocation ? i : other;
  const end = isInvocation ? other : i;
  const event = begin < 0 ? end : begin;
  const by = history.process[event] === NEMESIS ? "the nemesis's" : `process ${history.process[event]}'s`;
  const node = (end < 0 ? undefined : history.node(end)) ?? history.node(event);
  const text = describeCall(history, begin, end);
  const time = describeTime(history, begin, end);
  return { event: history.origin(i), by, text, ...(node !== undefined && { node }), time };
}

function describeCall(history: History, begin: number, end: number): string {
  const event = begin < 0 ? end : begin;
  const key = history.key(event);
  const argument = begin < 0 ? undefined : history.value(begin);
  const argumentText = argument === undefined || argument === null ? undefined : formatValue(argument);
  const resultText =
    end >= 0 && history.type[end] === OK ? formatValue(displayedValue(history.value(end))) : undefined;
  const parts = key === undefined ? [] : [formatValue(key)];
  if (argumentText !== undefined) parts.push(argumentText);
  const result = resultText === undefined || resultText === argumentText ? '' : ` = ${resultText}`;
  // Omit the result of an acknowledgement that carries no value.
  const isBareAck = argumentText !== undefined && resultText === 'null';
  return `${history.fName(event)}(${parts.join(', ')})${isBareAck ? '' : result}`;
}

function describeTime(history: History, begin: number, end: number): string {
  const untimed = isUntimed(history);
  const at = (i: number) => (untimed ? String(history.time[i]) : formatTime(history.time[i]!));
  const prefix = untimed ? 'event ' : '';
  if (begin < 0) return `${prefix}${at(end)}`;
  if (end < 0) return `${prefix}${at(begin)}, never answered`;
  const span = `${untimed ? 'events ' : ''}${at(begin)} to ${at(end)}`;
  if (history.type[end] === OK) return span;
  return `${span}, ${history.type[end] === FAIL ? 'failed' : 'outcome unknown'}`;
}

/**
 * Whether the history has no real timestamps, so that each event's time is its index. Checking the last event
 * is enough, because no real clock advances by one nanosecond per event.
 */
export function isUntimed(history: History): boolean {
  const last = history.length - 1;
  return last > 0 && history.time[last] === history.number(last);
}

import type { History } from './history.ts';
import { type Key, type Marks, NEMESIS, OP_TYPES, type Op, type Process } from './op.ts';
import { STORED_VERSIONS } from './stored-version.ts';

/**
 * Encodes an event as one line of JSON, without the line break, as used in files and fingerprints. Fields
 * have a fixed order, so equal events have equal bytes. A missing value is written as null.
 */
export function encodeOp(op: Op): string {
  return encodeLine(
    op.index,
    op.time,
    op.process,
    op.type,
    op.f,
    op.key,
    op.value,
    op.node,
    op.error,
    op.marks,
  );
}

/** Encodes event `i` as one line of JSON. Equivalent to `encodeOp(history.op(i))`, but faster. */
export function encodeEvent(history: History, i: number): string {
  const process = history.process[i]!;
  return encodeLine(
    history.number(i),
    history.time[i]!,
    process === NEMESIS ? 'nemesis' : process,
    OP_TYPES[history.type[i]!]!,
    history.fName(i),
    history.key(i),
    history.value(i),
    history.node(i),
    history.error(i),
    history.marks(i),
  );
}

/** Encodes a whole history as JSON Lines. */
export function encodeHistory(history: History): string {
  const lines: string[] = [];
  for (let i = 0; i < history.length; i++) {
    const event = encodeEvent(history, i);
    lines.push(`${i === 0 ? withVersion(event) : event}\n`);
  }
  return lines.join('');
}

/** Adds the format version to an encoded event, for the first line of a file. Fingerprints do not include the version. */
export function withVersion(event: string, field = ',"formatVersion":'): string {
  return `${event.slice(0, -1)}${field}${STORED_VERSIONS.history}}`;
}

function encodeLine(
  index: number,
  time: number,
  process: Process,
  type: string,
  f: string,
  key: Key | undefined,
  value: unknown,
  node: string | undefined,
  error: string | undefined,
  marks: Marks | undefined,
): string {
  let text = `{"index":${index},"time":${time},"process":${process === 'nemesis' ? '"nemesis"' : process},"type":"${type}","f":${quoted(f)}`;
  if (key !== undefined) text += typeof key === 'number' ? `,"key":${key}` : `,"key":${quoted(key)}`;
  text += `,"value":${encodeValue(value)}`;
  if (node !== undefined) text += `,"node":${quoted(node)}`;
  if (error !== undefined) text += `,"error":${quoted(error)}`;
  const markFields = marks === undefined ? '' : JSON.stringify(marks).slice(1, -1);
  if (markFields !== '') text += `,${markFields}`;
  return `${text}}`;
}

function encodeValue(value: unknown): string {
  if (typeof value === 'number') return Number.isFinite(value) ? String(value) : 'null';
  if (value === null || value === undefined) return 'null';
  if (typeof value === 'string') return quoted(value);
  return JSON.stringify(value) ?? 'null';
}

/** Matches strings that need no escaping. Most strings are short and match, which saves a call to `JSON.stringify`. */
const NEEDS_NO_ESCAPING = /^[\w /.:;+*=<>()[\]{}#@!?-]*$/;

function quoted(text: string): string {
  return text.length < 32 && NEEDS_NO_ESCAPING.test(text) ? `"${text}"` : JSON.stringify(text);
}

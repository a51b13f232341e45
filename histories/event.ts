import type { Key, OpType, Process } from './op.ts';
import { jsonOf } from './plain-value.ts';
import { newerVersionError } from './stored-version.ts';

/** The JSON fields of an event. A missing index or time is filled in from the event's position in the file. */
export interface EventLine {
  readonly index?: number | undefined;
  readonly time?: number | undefined;
  readonly process: Process;
  readonly type: OpType;
  readonly f: string;
  readonly value?: unknown;
  readonly key?: Key | null | undefined;
  readonly node?: string | null | undefined;
  readonly error?: unknown;
  /** Whether a read is a final read, as Maelstrom (`final?`) and Momus (`final`) write it. */
  readonly 'final?'?: unknown;
  readonly final?: unknown;
  /** In EDN: whether an `info` event of the nemesis is neither an invocation nor a completion. */
  readonly 'observation?'?: unknown;
  readonly position?: unknown;
  readonly link?: unknown;
  readonly request?: unknown;
  readonly messageCode?: unknown;
  /** The meaning that a client declared for its error. */
  readonly rejection?: unknown;
  /** Present in the first event of a file that Momus wrote. */
  readonly formatVersion?: unknown;
}

const MAX_INT32 = 0x7fff_ffff;

/** Whether a value is a valid event. It does not use a schema validator, which would cost twice as much as `JSON.parse`. */
export function isEvent(value: unknown): value is EventLine {
  if (typeof value !== 'object' || value === null) return false;
  const { index, time, process, type, f, key, node, formatVersion } = value as Record<string, unknown>;
  return (
    (formatVersion === undefined || newerVersionError('history', value) === undefined) &&
    (index === undefined || isCount(index)) &&
    (time === undefined || (typeof time === 'number' && Number.isFinite(time))) &&
    (isCount(process) || process === 'nemesis') &&
    (type === 'invoke' || type === 'ok' || type === 'fail' || type === 'info') &&
    typeof f === 'string' &&
    (key === undefined || key === null || typeof key === 'string' || typeof key === 'number') &&
    (node === undefined || node === null || typeof node === 'string')
  );
}

/**
 * Normalizes the variant spellings of other tools: times as strings or dates, names as keywords, and null for missing
 * fields. Any other mistake is left for `explainInvalidEvent` to report.
 */
export function normalizeFields(fields: unknown): unknown {
  if (typeof fields !== 'object' || fields === null || Array.isArray(fields) || isEvent(fields))
    return fields;
  const { index, time, process, type, f } = fields as Record<string, unknown>;
  return {
    ...fields,
    index: integerOf(index) ?? undefined,
    time: nanosecondsOf(time),
    process: nameOf(integerOf(process)),
    type: typeof type === 'string' ? nameOf(type.toLowerCase()) : type,
    f: typeof f === 'object' && f !== null ? JSON.stringify(f) : nameOf(f),
  };
}

/** Parses an integer that a spreadsheet or a script has written as a string. */
export function integerOf(number: unknown): unknown {
  return typeof number === 'string' && /^\d{1,15}$/.test(number) ? Number(number) : number;
}

/** Parses digits. An integer that a number would round stays a string, so that distinct values stay distinct. */
export function exactInteger(digits: string): number | string {
  return Number.isSafeInteger(Number(digits)) ? Number(digits) : digits.replace(/^0+/, '');
}

/** Strips the colon from a keyword that was converted to JSON: `:ok` becomes `ok`. */
function nameOf(name: unknown): unknown {
  return typeof name === 'string' ? name.replace(/^:(?=.)/, '') : (name ?? undefined);
}

/** Converts a time to ns. Losing its last digits is harmless, since events are ordered by position. */
function nanosecondsOf(time: unknown): unknown {
  if (typeof time !== 'string') return time ?? undefined;
  if (/^\d+(\.\d+)?$/.test(time)) return Number(time);
  const [, seconds, fraction = '', zone] = DATE.exec(time) ?? [];
  if (seconds === undefined) return time;
  const milliseconds = Date.parse(`${seconds.replace(' ', 'T')}${zone || 'Z'}`);
  return Number.isNaN(milliseconds) ? time : milliseconds * 1e6 + Number(fraction.padEnd(9, '0').slice(0, 9));
}

/** A date with its time of day in ISO 8601, `2026-03-01T10:00:00.123456Z`. */
const DATE = /^(\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d)(?:[.,](\d+))?(Z|[+-]\d\d:?\d\d|)$/;

/** Explains why a value is not a valid event, for error messages. */
export function explainInvalidEvent(value: unknown): string {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    return `an event must be an object like {"process":0,"type":"invoke","f":"read","value":null}, not ${shown(value)}`;
  const tooNew = newerVersionError('history', value);
  if (tooNew !== undefined) return tooNew;
  const { index, time, process, type, f, key, node } = value as Record<string, unknown>;
  if (index !== undefined && !isCount(index)) return `"index" must be a whole number, not ${shown(index)}`;
  if (time !== undefined && !(typeof time === 'number' && Number.isFinite(time)))
    return `"time" must be a number of nanoseconds, not ${shown(time)}`;
  if (!isCount(process) && process !== 'nemesis')
    return `"process" must be a whole number or "nemesis", not ${shown(process)}`;
  if (type !== 'invoke' && type !== 'ok' && type !== 'fail' && type !== 'info')
    return `"type" must be "invoke", "ok", "fail" or "info", not ${shown(type)}`;
  if (typeof f !== 'string') return `"f" must be the name of a function, not ${shown(f)}`;
  if (key !== undefined && key !== null && typeof key !== 'string' && typeof key !== 'number')
    return `"key" must be a string or a number, not ${shown(key)}`;
  return `"node" must be a string, not ${shown(node)}`;
}

/** Whether a value fits the columns of processes and indices. */
export function isCount(value: unknown): value is number {
  return typeof value === 'number' && Number.isInteger(value) && value >= 0 && value <= MAX_INT32;
}

/** Quotes a value in an error message. */
export function shown(value: unknown): string {
  const text = jsonOf(value);
  return text.length <= 60 ? text : `${text.slice(0, 57)}...`;
}

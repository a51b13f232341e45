import { createHash } from 'node:crypto';
import { encodeEvent, encodeOp } from './encode.ts';
import type { History } from './history.ts';
import { type MessageCode, NEMESIS, type Op } from './op.ts';
import { isRedactionOf } from './placeholders.ts';

const BATCH_LENGTH = 1 << 16;

/**
 * Before runs are compared, these functions strip incidental details from some nemesis events. Program output
 * and source locations are left out, since they change whenever a line is added for debugging.
 */
const NORMALIZERS: Readonly<Record<string, (event: Op) => Partial<Op>>> = {
  'process/crash': () => ({ value: null }),
  'client/crash': () => ({ value: null }),
  'test/failed': () => ({ value: null }),
  // Drop the error, which is the process's last output.
  'process/exit': ({ value }) => ({ value: fieldsOf(value).code ?? null, error: undefined }),
  // Drop the stacks and the counts of system calls.
  'process/stuck': () => ({ value: null }),
  'process/shutdown-timeout': () => ({ value: null }),
  'members/stuck': () => ({ value: null }),
  'process/livelock': () => ({ value: null }),
  'cluster/unrecovered': () => ({ value: null }),
  // Drop the wording of the reason.
  'process/restart': () => ({ value: null }),
  promise({ value }) {
    const { at, heldBefore, ...promise } = fieldsOf(value);
    return { value: promise };
  },
};

function fieldsOf(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null ? { ...value } : {};
}

/**
 * Hashes a history to 16 hexadecimal digits (the first 64 bits of SHA-256). The hash is the same on every
 * machine and survives a round trip through a file. Runs with the same fingerprint had the same history.
 */
export function fingerprint(history: History): string {
  return hashOf(history, comparableEvent);
}

/** Whether a stored fingerprint matches this history. The first releases hashed all fields of every event except crashes. */
export function hasFingerprint(history: History, stored: string): boolean {
  const encodeAsFirstReleases = (all: History, i: number) =>
    all.fName(i).endsWith('/crash') ? comparableEvent(all, i) : encodeEvent(all, i);
  return fingerprint(history) === stored || hashOf(history, encodeAsFirstReleases) === stored;
}

function hashOf(history: History, encode: (history: History, i: number) => string): string {
  const hash = createHash('sha256');
  let batch = '';
  for (let i = 0; i < history.length; i++) {
    batch += `${encode(history, i)}\n`;
    if (batch.length >= BATCH_LENGTH) {
      hash.update(batch);
      batch = '';
    }
  }
  return hash.update(batch).digest('hex').slice(0, 16);
}

/** Encodes the part of an event that must be equal in two runs for them to count as identical. */
export function comparableEvent(history: History, i: number): string {
  return encodeComparable(history, i, history.marks(i)?.messageCode);
}

/** Whether two histories have the same event `i`, apart from incidental details, redaction and the wording of Momus's messages. */
export function isSameEvent(a: History, b: History, i: number): boolean {
  const codeIn = (history: History, other: History) =>
    history.marks(i)?.messageCode ?? impliedCode(history, i, other.marks(i)?.messageCode);
  const [first, second] = [encodeComparable(a, i, codeIn(a, b)), encodeComparable(b, i, codeIn(b, a))];
  return first === second || isRedactionOf(first, second) || isRedactionOf(second, first);
}

/**
 * Infers the message code of an event from release 0.3.0 or earlier, which recorded no codes. Returns `code` if
 * the event's text has the form that those releases wrote for that code.
 */
function impliedCode(history: History, i: number, code: MessageCode | undefined): MessageCode | undefined {
  if (code === undefined) return undefined;
  const text = textOf(history.op(i)) ?? '';
  const fits = code.startsWith('check:')
    ? text.includes(`${code.slice('check:'.length)}: `)
    : text.startsWith('the test ');
  return fits ? code : undefined;
}

/** Returns the free text of an event: its error, its value, or the details of an invariant. */
export function textOf({ f, value, error }: Pick<Op, 'f' | 'value' | 'error'>): string | undefined {
  const text = error ?? (f === 'promise' ? fieldsOf(value).details : value);
  return typeof text === 'string' ? text : undefined;
}

function withoutText(event: Op): Op {
  if (event.error !== undefined) return { ...event, error: undefined };
  return { ...event, value: event.f === 'promise' ? { ...fieldsOf(event.value), details: null } : null };
}

function encodeComparable(history: History, i: number, messageCode: MessageCode | undefined): string {
  const f = history.fName(i);
  const hasDetails = history.process[i] === NEMESIS && Object.hasOwn(NORMALIZERS, f);
  if (!hasDetails && messageCode === undefined) return encodeEvent(history, i);
  let event = history.op(i);
  if (messageCode !== undefined) event = { ...withoutText(event), marks: { ...event.marks, messageCode } };
  return encodeOp(hasDetails ? { ...event, ...NORMALIZERS[f]!(event) } : event);
}

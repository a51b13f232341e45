import { joined, type Phrase, phrase, type Words } from '../history/phrase.ts';
import type { SessionGuarantee } from './guarantee-violations.ts';
import { INITIAL, type Sessions } from './sessions.ts';
import type { Contradiction, Reason } from './visible-writes.ts';

/** The words for reads and writes, which differ between single operations and transactions. */
export interface Narration {
  /** A clause that can start a sentence: `T3 (process 1) read y = 4`. */
  did(op: number): Words;
  /** A noun for a write: `T3's write of 4 to y`. */
  name(write: number): Words;
  /** The value of a write. */
  value(write: number): string;
  process(op: number): number;
}

/** The operations that make a session guarantee require `write`. For read-your-writes, there are no others. */
export interface RequiredWrite {
  readonly write: number;
  /** For writes-follow-reads: a read that returned `write`, by the process that then made the write `later`. */
  readonly writerRead?: number | undefined;
  /** For monotonic writes and writes-follow-reads: a write that must become visible after `write`. */
  readonly later?: number | undefined;
  /** The read by which the session saw `later`, or else `write`. */
  readonly seenBy?: number | undefined;
}

/** States the operations that order `write` before `later`, as a sentence without the final period. */
export function orderText({ did }: Narration, { write, writerRead }: RequiredWrite, later: number): Phrase {
  return writerRead === undefined
    ? phrase`${did(write)}, and later ${did(later)}`
    : phrase`${did(write)}. ${did(writerRead)}, and later ${did(later)}`;
}

/** Explains in time order why the reading process must see a write. */
export function requiredText(narration: Narration, required: RequiredWrite): Phrase {
  const { did, name, process } = narration;
  const { write, later, seenBy } = required;
  if (seenBy === undefined)
    return phrase`${did(write)}, so process ${process(write)} must see that write from then on.`;
  if (later === undefined)
    return phrase`${did(write)}. ${did(seenBy)}, so process ${process(seenBy)} must keep seeing ${name(write)}.`;
  return phrase`${orderText(narration, required, later)}. ${did(seenBy)}, so process ${process(seenBy)} has seen
    ${name(later)}, and must also see ${name(write)}.`;
}

/** Explains a read of a register that returned an older value than a session guarantee allows. */
export function contradictionText(
  narration: Narration,
  sessions: Sessions,
  guarantee: SessionGuarantee,
  { read, missed, reason, earlier }: Contradiction,
): Phrase {
  const { did, name, value, process } = narration;
  const returned = sessions.writer[read]!;
  const why = (write: number, { above, because: [a, b] }: Reason): Phrase => {
    const implied =
      write === above ? '' : phrase` The process must then also see ${name(write)}, which is older.`;
    if (guarantee !== 'writes-follow-reads') {
      return phrase`${requiredText(narration, { write: above, seenBy: a, later: b })}${implied}`;
    }
    if (b !== undefined) {
      const required = { write: above, writerRead: a, later: sessions.writer[b], seenBy: b };
      return phrase`${requiredText(narration, required)}${implied}`;
    }
    // The write itself is required, because it follows a read of the same key.
    const writerRead = readBefore(sessions, above, returned) ?? readBefore(sessions, above)!;
    return phrase`${did(writerRead)}, and later ${did(above)}. So every process must see ${value(sessions.writer[writerRead]!)} before
      ${value(above)}, never after it. ${did(a!)}.${implied}`;
  };
  const but = reason.because.includes(read) ? 'But that read returned' : phrase`But then ${did(read)},`;
  if (returned === INITIAL) return phrase`${why(missed, reason)} ${but} the initial value.`;
  if (earlier !== undefined) {
    const isShown = guarantee === 'monotonic-reads' && reason.above === missed;
    return joined(
      [
        why(returned, earlier.reason),
        phrase`Then ${did(earlier.read)}, so in its view, ${value(missed)} is newer than ${value(returned)}.`,
        ...(isShown ? [] : [why(missed, reason)]),
        phrase`${but} the older value.`,
      ],
      ' ',
    );
  }
  const [older, newer] = [value(returned), value(missed)];
  const wasRead = readBefore(sessions, missed, returned) !== undefined;
  const wasWritten = sessions.session[returned] === sessions.session[missed] && returned < missed;
  const isExplained = guarantee === 'writes-follow-reads' && wasRead && reason.because.length === 1;
  if (isExplained) return phrase`${why(missed, reason)} ${but} the older value.`;
  const verb = wasWritten && (guarantee !== 'writes-follow-reads' || !wasRead) ? 'written' : 'read';
  const order =
    wasRead || wasWritten
      ? `process ${process(missed)} had ${verb} ${older} before it wrote ${newer}`
      : `a chain of writes leads from ${older} to ${newer}, each by a process that had read or written the previous value`;
  return phrase`${why(missed, reason)} ${but} an older value: ${order}.`;
}

/** Returns the last read before `write` in its session that returned a written value of its key, or the value of `source`. */
export function readBefore(
  { start, session, key, writer }: Sessions,
  write: number,
  source?: number,
): number | undefined {
  for (let op = write - 1; op >= start[session[write]!]!; op--) {
    const isRead = writer[op] !== op && writer[op] !== INITIAL;
    if (isRead && key[op] === key[write] && writer[op] === (source ?? writer[op])) return op;
  }
  return undefined;
}

import { byKey, eventsOf } from '../../histories/groups.ts';
import type { History } from '../../histories/history.ts';
import { FAIL, INVOKE, type Key, NEMESIS, OK } from '../../histories/op.ts';
import { firstIndex, lowerBound } from '../../src/core/binary-search.ts';
import { isUntimed } from '../history/describe.ts';
import { identity } from '../history/identity.ts';
import { type InitialValues, initialValue } from '../transactions/input/initial-values.ts';
import { type Ambiguous, casValues, UniqueWrites } from './unique-writes.ts';

/** The operation names that `readSessions` handles. It ignores other operations. */
export const REGISTER_FUNCTIONS = ['read', 'write', 'cas', 'delete'] as const;

/** `writer` of a read that returned the initial value. */
export const INITIAL = -1;

/** The source of an event that is not a read, that read a value that was never written, or that is left out. */
export const NO_SOURCE = -2;

/** How to resolve reads to writes. */
export interface ReadOptions extends InitialValues {
  /**
   * Maps reads of null and failed compare-and-sets to the write that they saw, `INITIAL` or `NO_SOURCE`. Operations are identified
   * by the `origin` of their invocation.
   */
  readonly sources?: ReadonlyMap<number, number> | undefined;
}

/** A read of null that may have seen a deletion, and that `sources` does not resolve. */
export interface NullRead {
  readonly invocation: number;
  readonly mayBeInitial: boolean;
  /** The invocations of the key's deletions. The first `count` began before the read completed. */
  readonly deletions: readonly number[];
  readonly count: number;
}

/**
 * The reads and writes of keyed registers, numbered session by session: the operations of session `s` are
 * `start[s]` to `start[s + 1] - 1`, in order.
 *
 * A session is a process's operations up to its first operation of unknown outcome, which may take effect at
 * any later time. The process then starts a new session.
 *
 * Only successful operations, observed writes of unknown outcome, and the failed compare-and-sets in `sources` are
 * included. A `cas` becomes a read followed by a write. This also holds for an observed `cas` of unknown
 * outcome: it took effect, so it must have read its expected value.
 */
export interface Sessions {
  readonly history: History;
  readonly options: ReadOptions;
  /** Number of operations. */
  readonly size: number;
  /** Number of sessions. */
  readonly count: number;
  readonly start: Int32Array;
  /** Session of each operation. */
  readonly session: Int32Array;
  /** Key of each operation, numbered from 0. */
  readonly key: Int32Array;
  readonly keys: number;
  /** For a read, the write whose value it returned, or `INITIAL`. For a write, the write itself. */
  readonly writer: Int32Array;
  /** History event of each operation: the completion if its outcome is known, otherwise the invocation. */
  readonly event: Int32Array;
  /** Every operation once, in the order of invocation. */
  readonly byTime: Int32Array;
  /** Reads of values that were never written. The arrays above exclude them. */
  readonly thinAir: readonly ThinAirRead[];
  /** Reads whose `writer` is `INITIAL` only provisionally. */
  readonly nullReads: readonly NullRead[];
}

export interface ThinAirRead {
  readonly event: number;
  readonly key: Key | undefined;
  /** Invocation of a failed write of the value, or -1. */
  readonly failedWrite: number;
  /**
   * For a cas of unknown outcome, the event that read its new value and so proves that it took effect.
   * Otherwise -1.
   */
  readonly shownBy: number;
}

/**
 * Parses `read`, `write`, `cas` (value: `[old, new]`) and `delete` (a write of null) into sessions. No other
 * value may be written twice to one key.
 */
export function readSessions(history: History, options: ReadOptions = {}): Sessions | Ambiguous {
  const sources = sourcesOfReads(history, options);
  return 'reason' in sources ? sources : layOut(history, sources, options);
}

/** The index of the event with this `origin`, or -1 if the history is a part without that event. */
export function eventAt(history: History, origin: number): number {
  const i = firstIndex(0, history.length, (event) => history.origin(event) >= origin);
  return i < history.length && history.origin(i) === origin ? i : -1;
}

interface Sources {
  /**
   * Maps the invocation of a read or cas to the invocation of the write that it read, `INITIAL` or
   * `NO_SOURCE`.
   */
  readonly source: Int32Array;
  /** For the invocation of a write, 1 if some read returned its value. */
  readonly observed: Uint8Array;
  readonly thinAir: ThinAirRead[];
  readonly nullReads: NullRead[];
}

/** Resolves reads-from one key at a time, so that only one key's values are in memory. */
function sourcesOfReads(history: History, options: ReadOptions): Sources | Ambiguous {
  const { pair, type, f } = history.columns;
  const readCode = history.fCode('read');
  const casCode = history.fCode('cas');
  const source = new Int32Array(history.length).fill(NO_SOURCE);
  const observed = new Uint8Array(history.length);
  const thinAir: ThinAirRead[] = [];
  const nullReads: NullRead[] = [];
  const written = new UniqueWrites(history);
  /** The identity of the current key's initial value. */
  let initial: unknown = null;
  /** Indeterminate cas operations whose new value was read, and whose expected value is not yet resolved to a write. */
  const unresolvedCas: (readonly [cas: number, shownBy: number])[] = [];
  const succeeded = (i: number): boolean => pair[i]! >= 0 && type[pair[i]!] === OK;
  const sourceOfNull = (i: number, given: number | undefined): number => {
    const { deletions } = written;
    if (given === INITIAL) return INITIAL;
    if (given !== undefined)
      return deletions.find((deletion) => history.origin(deletion) === given) ?? NO_SOURCE;
    // A history without timestamps may list one process after another.
    const count =
      succeeded(i) && !isUntimed(history)
        ? lowerBound(deletions, pair[i]!, 0, deletions.length)
        : deletions.length;
    if (count > 0) nullReads.push({ invocation: i, mayBeInitial: initial === null, deletions, count });
    return count > 0 || initial === null ? INITIAL : NO_SOURCE;
  };
  const resolveRead = (i: number, event: number, value: unknown, shownBy: number): void => {
    const id = identity(value);
    const given = options.sources?.get(history.origin(i));
    if (given === NO_SOURCE) return;
    const writer =
      id === null ? sourceOfNull(i, given) : id === initial ? INITIAL : (written.writes.get(id) ?? NO_SOURCE);
    if (writer === NO_SOURCE)
      thinAir.push({ event, key: history.key(i), failedWrite: written.failed.get(id) ?? -1, shownBy });
    link(i, event, writer);
  };
  const resolveMismatch = (i: number): void => {
    const given = options.sources?.get(history.origin(i)) ?? NO_SOURCE;
    const writer = given < 0 ? given : eventAt(history, given);
    if (given === INITIAL || writer >= 0) link(i, pair[i]!, writer);
  };
  /** Records the write that the operation invoked at `i` read, and marks that write as observed. */
  const link = (i: number, event: number, writer: number): void => {
    source[i] = writer;
    if (writer < 0 || observed[writer] === 1) return;
    observed[writer] = 1;
    if (f[writer] === casCode && !succeeded(writer)) unresolvedCas.push([writer, event]);
  };
  const keys = byKey(history);
  for (let g = 0; g < keys.names.length; g++) {
    const events = eventsOf(keys, g);
    const value = initialValue(options, keys.names[g]);
    initial = identity(value);
    const ambiguous = written.fill(events, value);
    if (ambiguous !== undefined) return ambiguous;
    for (const i of events) {
      const end = pair[i]!;
      if (type[i] !== INVOKE || end < 0) continue;
      if (type[end] === FAIL) resolveMismatch(i);
      if (type[end] !== OK) continue;
      if (f[i] === readCode) resolveRead(i, end, history.value(end), -1);
      else if (f[i] === casCode) resolveRead(i, end, casValues(history, i)[0], -1);
    }
    for (let next = unresolvedCas.pop(); next !== undefined; next = unresolvedCas.pop()) {
      const [cas, shownBy] = next;
      resolveRead(cas, cas, casValues(history, cas)[0], shownBy);
    }
  }
  thinAir.sort((a, b) => a.event - b.event);
  return { source, observed, thinAir, nullReads };
}

/** The operations in order of invocation, with the session of each; not yet numbered. */
interface Timeline {
  readonly size: number;
  /** Invocation event of the operation, or of the cas that it is part of. */
  readonly invocation: Int32Array;
  readonly isWrite: Uint8Array;
  readonly session: Int32Array;
  readonly sessionLengths: readonly number[];
}

function timelineOf(history: History, { source, observed }: Sources): Timeline {
  const { pair, type, process, f } = history.columns;
  const isUpdate = history.fNames.map((name) => name === 'write' || name === 'cas' || name === 'delete');
  // Each operation has two events, but a cas is two operations and a pending write has just one event.
  const invocation = new Int32Array(2 * history.length);
  const isWrite = new Uint8Array(2 * history.length);
  const session = new Int32Array(2 * history.length);
  const sessionOf = new Map<number, number>();
  const sessionLengths: number[] = [];
  let size = 0;
  for (let i = 0; i < history.length; i++) {
    if (type[i] !== INVOKE || process[i] === NEMESIS) continue;
    const succeeded = pair[i]! >= 0 && type[pair[i]!] === OK;
    const reads = source[i] !== NO_SOURCE;
    const writes = isUpdate[f[i]!]! && (succeeded || observed[i] === 1);
    if (!reads && !writes) continue;
    let s = sessionOf.get(process[i]!);
    if (s === undefined) {
      s = sessionLengths.push(0) - 1;
      sessionOf.set(process[i]!, s);
    }
    for (const write of reads && writes ? [0, 1] : [writes ? 1 : 0]) {
      invocation[size] = i;
      isWrite[size] = write;
      session[size++] = s;
      sessionLengths[s]!++;
    }
    if (writes && !succeeded) sessionOf.delete(process[i]!);
  }
  return { size, invocation, isWrite, session, sessionLengths };
}

/** Numbers the operations session by session, and builds the arrays of `Sessions`. */
function layOut(history: History, sources: Sources, options: ReadOptions): Sessions {
  const { pair, type, key } = history.columns;
  const timeline = timelineOf(history, sources);
  const { size, invocation, isWrite, sessionLengths } = timeline;
  const count = sessionLengths.length;
  const start = new Int32Array(count + 1);
  for (let s = 0; s < count; s++) start[s + 1] = start[s]! + sessionLengths[s]!;
  const next = start.slice();
  const byTime = new Int32Array(size);
  const writeBegunAt = new Int32Array(history.length);
  for (let t = 0; t < size; t++) {
    const op = next[timeline.session[t]!]!++;
    byTime[t] = op;
    if (isWrite[t] === 1) writeBegunAt[invocation[t]!] = op;
  }
  const session = new Int32Array(size);
  const keyOf = new Int32Array(size);
  const writer = new Int32Array(size);
  const event = new Int32Array(size);
  for (let t = 0; t < size; t++) {
    const op = byTime[t]!;
    const i = invocation[t]!;
    const end = pair[i]!;
    session[op] = timeline.session[t]!;
    keyOf[op] = key[i]! + 1;
    event[op] = end >= 0 && (type[end] === OK || type[end] === FAIL) ? end : i;
    const source = sources.source[i]!;
    writer[op] = isWrite[t] === 1 ? op : source === INITIAL ? INITIAL : writeBegunAt[source]!;
  }
  const keys = history.columns.keyNames.length + 1;
  return {
    history,
    options,
    size,
    count,
    start,
    session,
    key: keyOf,
    keys,
    writer,
    event,
    byTime,
    thinAir: sources.thinAir,
    nullReads: sources.nullReads,
  };
}

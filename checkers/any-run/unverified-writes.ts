import type { History } from '../../histories/history.ts';
import { changesStoredData, PROCEDURE_STEP, VERSION_CHANGED } from '../../histories/maintenance-events.ts';
import { INFO, INVOKE, NEMESIS, OK } from '../../histories/op.ts';
import { blindSpot } from '../blind-spot.ts';
import type { BlindSpot } from '../checker.ts';
import { NOTHING_READ } from '../glossary/blind-spots.ts';
import { formatValue, list } from '../history/describe.ts';
import { type FaultSpan, faultsOf } from '../history/fault-spans.ts';
import { healingOf } from '../history/final-reads.ts';
import { isMemberStep, isStep } from '../sql/steps.ts';
import { CommonErrors } from './common-errors.ts';
import { isObservation } from './reads.ts';

/** Maximum number of keys that a message lists. */
const MAX_NAMED = 10;

/** Operations that change a key, and whose results depend on its earlier state. */
const UPDATES: readonly string[] = ['cas', 'acquire', 'dequeue', 'pop', 'generate', 'propose'];

/** Operations that replace a key's value without reading it. */
const OVERWRITE = /^(write|put|set|w)$/i;

/** The accesses to one key. Operations without a key share the key undefined. */
interface Accesses {
  /** Whether the key has an acknowledged write that a read must verify. */
  isWritten: boolean;
  /** Whether such a write names the key in its `key` field or in a transaction, and not merely in its argument. */
  isKeyed: boolean;
  /** Whether a read of the key succeeded after the last fault, with the key in its `key` field or only as its argument. */
  isRead: boolean;
  isReadByArgument: boolean;
  /** Whether such a read returned a collection, which may contain other keys. */
  hasCollection: boolean;
  /** Whether an update that also reads the key, such as a `cas`, succeeded after the last fault. */
  isCompared: boolean;
  /** The reads after the last fault that did not succeed. */
  readonly failedReads: number[];
  /** The invocations of the first acknowledged write, and of the latest acknowledged overwrite. */
  firstWrite: number;
  lastOverwrite: number;
  /** Whether some read could have shown a loss: a fault came between the writes of the key and that read. */
  isExposed: boolean;
}

/** The keys that no read has verified, as text. A verdict has them in `details.unverified`, so that a test can accept them one by one. */
export interface UnverifiedKeys {
  readonly keys: readonly string[];
  /** The subset whose reads failed, which suggests that they are lost. */
  readonly failed: readonly string[];
}

/** The blind spot of unverified writes. */
export interface Unverified extends BlindSpot, UnverifiedKeys {
  /** Whether a read failed, with or without a key. */
  readonly hasFailedReads: boolean;
}

/**
 * Reports the keys whose acknowledged writes no read has verified. A write is verified by a successful read of its key
 * that began after the last fault, unless each fault was followed by an overwrite, which hides a loss. Every kind of fault counts: a
 * partition or a pause can destroy writes too, by causing a failover.
 *
 * `needsReads` is false if the test may verify its data without recording the reads. Such a test is checked only if it
 * recorded a read after the last fault.
 */
export function unverifiedWrites(history: History, needsReads: boolean): Unverified[] {
  const isHealed = healingOf(history).index >= 0;
  const repaired = lastRepair(history);
  if (repaired < 0 && !isHealed) return [];
  // A test that heals has a final phase, which must read every key.
  const { keys, lastRead } = accessesByKey(history, repaired, isHealed ? history.length : repaired);
  if (lastRead < 0 || (!needsReads && lastRead < repaired)) return [];
  const hasRead = [...keys.values()].some(({ isRead, isReadByArgument }) => isRead || isReadByArgument);
  const keyless = keys.get(undefined);
  const written = [...keys].filter(([, { isWritten }]) => isWritten);
  const missing = written.filter(([key, { isKeyed, isRead, isReadByArgument, isCompared, failedReads }]) => {
    // A checker compares a keyed write only with reads of that key. An assertion may use any read.
    const needsKey = needsReads && isKeyed;
    if (isRead || isCompared || (isReadByArgument && !needsKey)) return false;
    // An operation without a key may write or return any key. That does not excuse a key whose own reads failed.
    const isCovered = key === undefined ? hasRead : needsKey ? keyless?.hasCollection : keyless?.isRead;
    return failedReads.length > 0 || !isCovered;
  });
  const hidden = overwrittenAfterChange(history);
  const overwritten =
    repaired < 0 || !needsReads
      ? []
      : [...overwrittenKeys(history, written, repaired), ...written.filter(([key]) => hidden.has(key))];
  const unverified = [...new Set([...missing, ...overwritten])];
  if (unverified.length === 0) return [];
  const when = repaired < 0 ? 'in the whole run' : 'after the last fault';
  const named = describeKeys(unverified.map(([key]) => key));
  const share = `${unverified.length} of ${written.length} keys with acknowledged writes`;
  const text =
    unverified.length > missing.length
      ? `${share} were overwritten before they were read, or not read, ${hidden.size > 0 ? 'after an upgrade, a replaced disk or the last fault' : when}${named}`
      : hasRead
        ? `${share} had no successful read ${when}${named}`
        : `${NOTHING_READ} ${when}, so no acknowledged write was verified${named}`;
  const errors = new CommonErrors();
  const failed = (hasRead ? missing : [...keys]).flatMap(([, { failedReads }]) => failedReads);
  for (const read of new Set(failed)) errors.add(history, read);
  const namesOf = (entries: typeof written) =>
    entries.flatMap(([key]) => (key === undefined ? [] : String(key)));
  return [
    {
      ...blindSpot('unverified-writes', failed.length === 0 ? text : `${text}; ${errors.describe()}`),
      hasFailedReads: failed.length > 0,
      keys: namesOf(unverified),
      failed: namesOf(missing.filter(([, { failedReads }]) => failedReads.length > 0)),
    },
  ];
}

/**
 * The keys that were overwritten after every fault before they were read. Concurrent clients inevitably do that to some keys, so it
 * counts only if the test ran its operations and faults one at a time, or if no key was verified.
 */
function overwrittenKeys(
  history: History,
  written: readonly [unknown, Accesses][],
  repaired: number,
): [unknown, Accesses][] {
  const overwritten = written.filter(
    ([, { isExposed, firstWrite, lastOverwrite }]) =>
      !isExposed && firstWrite < repaired && lastOverwrite > repaired,
  );
  if (overwritten.length === 0) return [];
  if (!written.some(([, { isExposed }]) => isExposed)) return overwritten;
  const { type, process, pair } = history;
  const isSequential = type.every(
    (code, i) => code !== INVOKE || process[i] === NEMESIS || pair[i] === i + 1,
  );
  const hasOperation = ({ from, to }: FaultSpan) => process.subarray(from, to).some((id) => id !== NEMESIS);
  return isSequential && !faultsOf(history).spans.some(hasOperation) ? overwritten : [];
}

/** The keys whose value from before an upgrade or a replaced disk was overwritten unread. Unlike other faults, these rarely recur in a run. */
function overwrittenAfterChange(history: History): Set<unknown> {
  const hidden = new Set<unknown>();
  if (history.fCode(VERSION_CHANGED) < 0 && history.fCode(PROCEDURE_STEP) < 0) return hidden;
  /** The index of the latest access to each key that has a value. */
  const stored = new Map<unknown, number>();
  const { type, pair, process } = history;
  for (let [i, change] = [0, -1]; i < history.length; i++) {
    if (process[i] === NEMESIS && changesStoredData(history.op(i))) change = i;
    if (process[i] === NEMESIS || type[i] !== INVOKE || pair[i]! < 0) continue;
    const f = history.fName(i);
    const isOk = type[pair[i]!] === OK;
    for (const [kind, key] of accessesOf(history, i, isObservation(f), new Set())) {
      const isUnread = (stored.get(key) ?? change) < change;
      if (isOk && isUnread && (kind === 'overwrite' || f === 'delete')) hidden.add(key);
      if (f === 'delete' && (isOk || type[pair[i]!] === INFO)) stored.delete(key);
      // Under weak guarantees, no checker rejects a read of null.
      else if (isOk && (kind !== 'read' || (stored.has(key) && history.value(pair[i]!) !== null)))
        stored.set(key, i);
    }
  }
  return hidden;
}

/**
 * Returns the index of the event after which no fault can destroy data: the last repair, or the injection of a fault
 * that was never repaired. Returns -1 if there were no faults.
 */
export function lastRepair(history: History): number {
  return faultsOf(history).spans.reduce(
    (last, { from, to }) => Math.max(last, to < history.length ? to : Math.max(from, history.pair[from]!)),
    -1,
  );
}

/** Collects the accesses to each key. Writes that begin before the event `exposedUntil` need a read. */
function accessesByKey(
  history: History,
  repaired: number,
  exposedUntil: number,
): { readonly keys: ReadonlyMap<unknown, Accesses>; readonly lastRead: number } {
  const keys = new Map<unknown, Accesses>();
  const { type, pair, process } = history;
  const observes = history.fNames.map(isObservation);
  const implied = impliedKeys(history, observes);
  const { spans } = faultsOf(history);
  let lastRead = -1;
  let begun = 0;
  /** The index of the latest event so far at which a fault was active. */
  let lastFault = -1;
  let faultsEnd = -1;
  for (let i = 0; i < history.length; i++) {
    for (; begun < spans.length && spans[begun]!.from <= i; begun++)
      faultsEnd = Math.max(
        faultsEnd,
        spans[begun]!.to < history.length ? spans[begun]!.to : spans[begun]!.from,
      );
    if (i <= faultsEnd) lastFault = i;
    // Some tools record only the completion of an operation.
    if (process[i] === NEMESIS || (type[i] !== INVOKE && (pair[i]! >= 0 || type[i] === INFO))) continue;
    const end = type[i] === INVOKE ? pair[i]! : i;
    const isOk = end >= 0 && type[end] === OK;
    for (const [kind, key, isImplied] of accessesOf(history, i, observes[history.f[i]!]!, implied)) {
      let accesses = keys.get(key);
      if (accesses === undefined) keys.set(key, (accesses = noAccesses()));
      if (isOk && (kind === 'read' || kind === 'update'))
        accesses.isExposed ||= accesses.firstWrite <= lastFault && accesses.lastOverwrite <= lastFault;
      if (kind !== 'read') {
        if (!isOk) continue;
        accesses.isWritten ||= i < exposedUntil;
        accesses.isKeyed ||= i < exposedUntil && key !== undefined && !isImplied;
        accesses.isCompared ||= i > repaired && kind === 'update';
        accesses.firstWrite = Math.min(accesses.firstWrite, i);
        if (kind === 'overwrite') accesses.lastOverwrite = i;
        continue;
      }
      lastRead = i;
      if (i <= repaired) continue;
      if (!isOk) accesses.failedReads.push(i);
      else if (isImplied) accesses.isReadByArgument = true;
      else {
        accesses.isRead = true;
        accesses.hasCollection ||= isCollection(history.value(end));
      }
    }
  }
  return { keys, lastRead };
}

function noAccesses(): Accesses {
  return {
    ...{ isWritten: false, isKeyed: false, isRead: false, isReadByArgument: false, hasCollection: false },
    ...{ isCompared: false, isExposed: false, failedReads: [] },
    ...{ firstWrite: Number.POSITIVE_INFINITY, lastOverwrite: -1 },
  };
}

function isCollection(value: unknown): value is object {
  return typeof value === 'object' && value !== null;
}

/** Returns the keys that a test passes as the argument of a read, as in `record('get', id, ...)`, instead of as `key`. */
function impliedKeys(history: History, observes: readonly boolean[]): Set<unknown> {
  const keys = new Set<unknown>();
  for (let i = 0; i < history.length; i++) {
    if (history.type[i] !== INVOKE || !observes[history.f[i]!] || history.key(i) !== undefined) continue;
    const argument = history.value(i);
    if (typeof argument === 'string' || typeof argument === 'number') keys.add(argument);
  }
  return keys;
}

function partsOf(argument: unknown): readonly unknown[] {
  return isCollection(argument) ? Object.values(argument) : [argument];
}

/** `isImplied`: the key is only a part of the operation's argument. */
type Access = readonly [kind: 'read' | 'write' | 'overwrite' | 'update', key: unknown, isImplied?: boolean];

/** The keys that the operation at event `i` reads and writes; a transaction accesses several. */
function accessesOf(history: History, i: number, observes: boolean, implied: ReadonlySet<unknown>): Access[] {
  const [f, key] = [history.fName(i), history.key(i)];
  // Opening and polling a watch accesses no key.
  if ((f === 'watch' || f === 'poll') && key === undefined) return [];
  if (f !== 'txn') {
    // Without a key, the argument may name one.
    const overwrites =
      OVERWRITE.test(f) &&
      (key !== undefined || (f === 'write' && implied.size === 0 && !isCollection(history.value(i))));
    const kind = observes ? 'read' : UPDATES.includes(f) ? 'update' : overwrites ? 'overwrite' : 'write';
    const named =
      key === undefined && implied.size > 0
        ? partsOf(history.value(i)).filter((part) => implied.has(part))
        : [];
    return [[kind, key], ...named.map((part): Access => [kind, part, true])];
  }
  const value = history.value(i);
  const microOps = Array.isArray(value) ? value.filter((micro) => Array.isArray(micro)) : [];
  return microOps.flatMap((micro): Access[] => {
    // A scan names a range instead of a key, and changes nothing.
    if (micro[0] === 'scan') return [];
    // A select reads many members, so their table counts as one key.
    if (isStep(micro) && isMemberStep(micro)) return [[micro[0] === 'select' ? 'read' : 'write', 'members']];
    return [
      [
        ['r', 'read', 'get'].includes(micro[0]) ? 'read' : OVERWRITE.test(micro[0]) ? 'overwrite' : 'write',
        micro[1],
      ],
    ];
  });
}

/** Formats keys as ` (keys "a" and "b")`. Returns '' for operations without a key. */
function describeKeys(keys: readonly unknown[]): string {
  const all = keys.filter((key) => key !== undefined);
  const names = all.slice(0, MAX_NAMED).map((key) => formatValue(key));
  if (all.length > MAX_NAMED) names.push(`${all.length - MAX_NAMED} more`);
  return all.length === 0 ? '' : ` (${all.length === 1 ? 'key' : 'keys'} ${list(names)})`;
}

import type { History } from '../../histories/history.ts';
import { INFO, INVOKE, NEMESIS, OK } from '../../histories/op.ts';
import { blindSpot } from '../blind-spot.ts';
import type { BlindSpot } from '../checker.ts';
import { formatValue, list } from '../history/describe.ts';
import { faultsOf } from '../history/fault-spans.ts';
import { healingOf } from '../history/final-reads.ts';
import { isMemberStep, isStep } from '../sql/steps.ts';
import { CommonErrors } from './common-errors.ts';
import { isObservation } from './reads.ts';

/** Maximum number of keys that a message lists. */
const MAX_NAMED = 10;

/** Operations that change a key, and whose results depend on its earlier state. */
const UPDATES: readonly string[] = ['cas', 'acquire', 'dequeue', 'pop', 'generate', 'propose'];

/** The accesses to one key. Operations without a key share the key undefined. */
interface Accesses {
  /** Whether the key has an acknowledged write that a read must verify. */
  isWritten: boolean;
  /** Whether a read of the key succeeded after the last fault. */
  isRead: boolean;
  /** Whether an update that also reads the key, such as a `cas`, succeeded after the last fault. */
  isCompared: boolean;
  /** The reads after the last fault that did not succeed. */
  readonly failedReads: number[];
}

/**
 * Reports the keys whose acknowledged writes no read has verified. A write is verified by a successful read of its key
 * that began after the last fault. Every kind of fault counts: a partition or a pause can destroy writes too, by
 * causing a failover.
 *
 * `needsReads` is false if the test may verify its data without recording the reads. Such a test is checked only if it
 * recorded a read after the last fault.
 */
export function unverifiedWrites(history: History, needsReads: boolean): BlindSpot[] {
  const isHealed = healingOf(history).index >= 0;
  const repaired = lastRepair(history);
  if (repaired < 0 && !isHealed) return [];
  // A test that heals has a final phase, which must read every key.
  const { keys, lastRead } = accessesByKey(history, repaired, isHealed ? history.length : repaired);
  if (lastRead < 0 || (!needsReads && lastRead < repaired)) return [];
  const hasRead = [...keys.values()].some(({ isRead }) => isRead);
  const written = [...keys].filter(([, { isWritten }]) => isWritten);
  const missing = written.filter(([key, { isRead, isCompared, failedReads }]) => {
    if (isRead || isCompared) return false;
    // An operation without a key may write or return any key. That does not excuse a key whose own reads failed.
    return failedReads.length > 0 || !(key === undefined ? hasRead : keys.get(undefined)?.isRead);
  });
  if (missing.length === 0) return [];
  const when = repaired < 0 ? 'in the whole run' : 'after the last fault';
  const named = describeKeys(missing.map(([key]) => key));
  const text = hasRead
    ? `${missing.length} of ${written.length} keys with acknowledged writes had no successful read ${when}${named}`
    : `no read succeeded ${when}, so no acknowledged write was verified${named}`;
  const errors = new CommonErrors();
  const failed = (hasRead ? missing : [...keys]).flatMap(([, { failedReads }]) => failedReads);
  for (const read of new Set(failed)) errors.add(history, read);
  return [blindSpot('unverified-writes', failed.length === 0 ? text : `${text}; ${errors.describe()}`)];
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
  let lastRead = -1;
  for (let i = 0; i < history.length; i++) {
    // Some tools record only the completion of an operation.
    if (process[i] === NEMESIS || (type[i] !== INVOKE && (pair[i]! >= 0 || type[i] === INFO))) continue;
    const end = type[i] === INVOKE ? pair[i]! : i;
    const isOk = end >= 0 && type[end] === OK;
    for (const [kind, key] of accessesOf(history, i, observes[history.f[i]!]!, implied)) {
      let accesses = keys.get(key);
      if (accesses === undefined)
        keys.set(key, (accesses = { isWritten: false, isRead: false, isCompared: false, failedReads: [] }));
      if (kind !== 'read') {
        accesses.isWritten ||= isOk && i < exposedUntil;
        accesses.isCompared ||= isOk && i > repaired && kind === 'update';
        continue;
      }
      lastRead = i;
      if (i > repaired && isOk) accesses.isRead = true;
      else if (i > repaired) accesses.failedReads.push(i);
    }
  }
  return { keys, lastRead };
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
  return typeof argument === 'object' && argument !== null ? Object.values(argument) : [argument];
}

type Access = readonly [kind: 'read' | 'write' | 'update', key: unknown];

/** The keys that the operation at event `i` reads and writes; a transaction accesses several. */
function accessesOf(history: History, i: number, observes: boolean, implied: ReadonlySet<unknown>): Access[] {
  const [f, key] = [history.fName(i), history.key(i)];
  // Opening and polling a watch accesses no key.
  if ((f === 'watch' || f === 'poll') && key === undefined) return [];
  if (f !== 'txn') {
    const kind = observes ? 'read' : UPDATES.includes(f) ? 'update' : 'write';
    const named =
      key === undefined && implied.size > 0
        ? partsOf(history.value(i)).filter((part) => implied.has(part))
        : [];
    return [key, ...named].map((accessed) => [kind, accessed]);
  }
  const value = history.value(i);
  const microOps = Array.isArray(value) ? value.filter((micro) => Array.isArray(micro)) : [];
  return microOps.flatMap((micro): Access[] => {
    // A scan names a range instead of a key, and changes nothing.
    if (micro[0] === 'scan') return [];
    // A select reads many members, so their table counts as one key.
    if (isStep(micro) && isMemberStep(micro)) return [[micro[0] === 'select' ? 'read' : 'write', 'members']];
    return [[['r', 'read', 'get'].includes(micro[0]) ? 'read' : 'write', micro[1]]];
  });
}

/** Formats keys as ` (keys "a" and "b")`. Returns '' for operations without a key. */
function describeKeys(keys: readonly unknown[]): string {
  const all = keys.filter((key) => key !== undefined);
  const names = all.slice(0, MAX_NAMED).map((key) => formatValue(key));
  if (all.length > MAX_NAMED) names.push(`${all.length - MAX_NAMED} more`);
  return all.length === 0 ? '' : ` (${all.length === 1 ? 'key' : 'keys'} ${list(names)})`;
}

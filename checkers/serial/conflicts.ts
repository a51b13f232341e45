// Two calls conflict if they touch the same table, key or file, and one of them writes or locks it.

import { ANYTHING, type CallAccess } from '../../src/core/protocols/call.ts';
import { shapeOf } from '../comparison/generated-values.ts';
import { DISK, type TrialOutcome } from './outcome.ts';

/** Names a call by what is the same whenever one line of a program makes it. */
export function signatureOf({ from, to, pattern }: CallAccess): string {
  return `${from} → ${to}: ${pattern}`;
}

/** Distinguishes calls by their signature and by the tables that they change, since all transactions of SQLite have one signature. */
export function kindOf(call: CallAccess): string {
  const isTransaction = call.to === DISK && call.pattern.startsWith('transaction ');
  return isTransaction ? `${signatureOf(call)} ${call.writes.join()}` : signatureOf(call);
}

export function conflicts(a: CallAccess, b: CallAccess): boolean {
  const excludes = (one: CallAccess, other: CallAccess) =>
    overlaps(one.writes, other.reads) ||
    overlaps([...one.writes, ...one.locks], [...other.writes, ...other.locks]);
  return isSameServer(a, b) && (excludes(a, b) || excludes(b, a));
}

/** Whether `writer` changes data that `reader` has read. */
export function writesWhatWasRead(writer: CallAccess, reader: CallAccess): boolean {
  return isSameServer(writer, reader) && overlaps(writer.writes, reader.reads);
}

function isSameServer(a: CallAccess, b: CallAccess): boolean {
  return a.to === b.to && (a.to !== DISK || a.from === b.from);
}

/** A name that ends in `*` covers all names with that prefix. */
function overlaps(names: readonly string[], others: readonly string[]): boolean {
  const covers = (a: string, b: string) => a === b || (a.endsWith(ANYTHING) && b.startsWith(a.slice(0, -1)));
  return names.some((name) => others.some((other) => covers(name, other) || covers(other, name)));
}

/** The bug that a trial shows, as far as its calls identify it. */
export interface Conflict {
  /** The kinds of the two calls that the delay has separated. Empty unless they conflict with the other side, and one of them writes: unrelated handlers begin with the same reads. */
  readonly calls: readonly string[];
  /** The data that the second call touches, without IDs, as in `orders, stock`. */
  readonly data: string | undefined;
}

/** Finds the last call before a delay and the first call after it that both conflict with the calls made meanwhile. */
export function conflictOf({ mode, calls }: TrialOutcome): Conflict {
  const [held, released] = ['held', 'released'].map((name) =>
    calls.findIndex(({ disturbance }) => disturbance === name),
  ) as [number, number];
  if (released < 0 || mode === undefined) return { calls: [], data: undefined };
  const { by, heldAt, isShared } = calls[held]!;
  // On a shared connection, the other side's calls wait behind the delayed call.
  const [end, next] =
    heldAt === 'response' || (isShared && calls[released - 1]!.isShared)
      ? [held + 1, released + 1]
      : [held, released];
  const meanwhile = calls.slice(held + 1, released);
  const isConflicting = (call: CallAccess) => meanwhile.some((other) => conflicts(call, other));
  const before = calls.slice(0, end).findLast((call) => call.by === by && isConflicting(call));
  const after = calls.slice(next).find((call) => call.by !== (by === 'A' ? 'B' : 'A') && isConflicting(call));
  const names = after === undefined ? [] : after.writes.length > 0 ? after.writes : after.reads;
  const data = [...new Set(names.map((name) => (name === ANYTHING ? after!.to : shapeOf(name))))].filter(
    (name) => name !== '#',
  );
  return {
    calls:
      before && after && [before, after].some(({ effect }) => effect !== 'none')
        ? [before, after].map(kindOf)
        : [],
    data: data.sort().join(', ') || undefined,
  };
}

// Two calls conflict if they touch the same table, key or file, and one of them writes or locks it.

import { ANYTHING, type CallAccess } from '../../src/core/protocols/call.ts';
import { shapeOf } from '../comparison/generated-values.ts';
import { DISK, type HostCall, type TrialOutcome } from './outcome.ts';

/** Names a call by what is the same whenever one line of a program makes it. */
export function signatureOf({ from, to, pattern }: CallAccess): string {
  return `${from} → ${to}: ${pattern}`;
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
  /** The signatures of the calls between which the operation must not be disturbed. Empty if no single call was disturbed. */
  readonly calls: readonly string[];
  /** The data that these calls touch, without IDs, as in `orders, stock`. */
  readonly data: string | undefined;
}

/**
 * Finds the calls that a trial has separated. For a delay, these are the calls of the delayed side that conflict with the calls
 * made meanwhile, before and after it. For an interruption, they are the lasting effects so far.
 */
export function conflictOf({ mode, calls }: TrialOutcome): Conflict {
  const at = calls.findIndex(({ disturbance }) => disturbance !== undefined);
  if (at < 0 || mode === undefined) return { calls: [], data: undefined };
  const { by, disturbance, heldAt } = calls[at]!;
  const released = calls.findIndex((call) => call.disturbance === 'released');
  const end = disturbance === 'lost-response' || heldAt === 'response' ? at + 1 : at;
  const meanwhile = calls.slice(at + 1, released);
  const own = (list: readonly HostCall[]) =>
    list.filter((call) => meanwhile.some((other) => conflicts(call, other)));
  const chosen =
    mode === 'interruption'
      ? calls
          .slice(0, end)
          .filter((call) => call.effect === 'write' && call.by === by)
          .slice(-1)
      : [
          ...own(calls.slice(0, end).filter((call) => call.by === by)).slice(-1),
          ...own(calls.slice(end === at ? released : released + 1)).slice(0, 1),
        ];
  const last = chosen.at(-1);
  const names = last === undefined ? [] : last.writes.length > 0 ? last.writes : last.reads;
  const data = [...new Set(names.map((name) => (name === ANYTHING ? last!.to : shapeOf(name))))]
    .sort()
    .join(', ');
  return { calls: chosen.map(signatureOf), data: data || undefined };
}

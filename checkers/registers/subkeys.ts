import type { History } from '../../histories/history.ts';
import type { Checker, Verdict } from '../checker.ts';
import { Findings } from '../findings.ts';
import { formatValue, nameOp } from '../history/describe.ts';
import { identity } from '../history/identity.ts';
import { malformed } from '../history/malformed.ts';
import { type Operation, operationsByKey } from '../history/operations.ts';
import { phrase } from '../history/phrase.ts';
import { requireNoOptions } from '../known-options.ts';

const FUNCTIONS = ['write', 'read'];

/**
 * Checks that subkeys become visible in order (Jepsen's `sequential`). One client writes a key's subkeys in
 * order, each in its own transaction, and another reads them in reverse order. Operations: `write` (value:
 * the key) and `read` (value: the key; completion value: `[key, subkeys]`, newest first, with null for a
 * missing subkey).
 *
 * *monotonic-writes*: a read found a subkey, and then missed an earlier one.
 */
export function subkeys(options?: never): Checker {
  requireNoOptions('subkeys', options);
  return {
    name: 'subkeys',
    about: 'no read sees a later subkey of a key without an earlier one',
    looksAt: FUNCTIONS,
    check: checkSubkeys,
  };
}

/** The subkeys that a read returned, with null for a missing one. Undefined if the result has another form. */
export function subkeysRead({ argument, result }: Pick<Operation, 'argument' | 'result'>) {
  if (!Array.isArray(result) || result.length !== 2 || !Array.isArray(result[1])) return undefined;
  return argument !== null && identity(result[0]) === identity(argument)
    ? (result[1] as readonly unknown[])
    : undefined;
}

function checkSubkeys(history: History): Verdict {
  const findings = new Findings(history);
  const counts = { reads: 0, whole: 0, partial: 0, none: 0 };
  for (const [, ops] of operationsByKey(history, FUNCTIONS)) {
    const writes = new Map(ops.filter(({ f }) => f === 'write').map((op) => [identity(op.argument), op]));
    for (const read of ops) {
      if (read.f !== 'read' || read.outcome !== 'ok') continue;
      const found = subkeysRead(read);
      if (found === undefined) throw malformed(history, read.event, '[key, subkeys] for the key asked for');
      counts.reads++;
      const seen = found.findIndex((subkey) => subkey !== null);
      if (seen < 0) counts.none++;
      else if (found.includes(null)) counts.partial++;
      else counts.whole++;
      const gap = found.indexOf(null, seen);
      if (seen >= 0 && gap >= 0) {
        const write = writes.get(identity(read.argument));
        reportGap(history, findings, {
          read,
          write,
          total: found.length,
          later: found.length - seen,
          missing: found.length - gap,
        });
      }
    }
  }
  const vacuous = counts.whole + counts.partial === 0 ? ['no read found any subkey'] : [];
  return findings.verdict('subkeys', {
    compared: { count: counts.whole + counts.partial, unit: 'read' },
    counts,
    vacuous,
  });
}

interface Gap {
  readonly read: Operation;
  readonly write: Operation | undefined;
  readonly total: number;
  /** One-based numbers of the subkey that was found and of the missing one, in write order. */
  readonly later: number;
  readonly missing: number;
}

function reportGap(history: History, findings: Findings, { read, write, total, later, missing }: Gap): void {
  const explain = () => {
    const writer = write === undefined ? 'A client' : nameOp(history, write.event);
    return phrase`${writer} wrote the ${total} subkeys of key ${formatValue(read.argument)} in order. ${nameOp(history, read.event)}
      found the ${ordinal(later)} subkey, and then did not find the ${ordinal(missing)}, which had been written earlier.`;
  };
  const ops = write === undefined ? [read.event] : [write.event, read.event];
  findings.add('monotonic-writes', ops, explain, read.key);
}

function ordinal(n: number): string {
  const isTeen = Math.floor(n / 10) % 10 === 1;
  return `${n}${(isTeen ? undefined : ['th', 'st', 'nd', 'rd'][n % 10]) ?? 'th'}`;
}

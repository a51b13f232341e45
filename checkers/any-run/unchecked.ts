import type { History } from '../../histories/history.ts';
import { INVOKE, NEMESIS, OK } from '../../histories/op.ts';
import { blindSpot } from '../blind-spot.ts';
import type { BlindSpot, Checker } from '../checker.ts';
import { count, list } from '../history/describe.ts';

/** Describes which operations one call of a checker examined. Plain data. */
export interface CheckScope {
  readonly covers: NonNullable<Checker['covers']>;
  /** Length of the history at the time of the call. */
  readonly events: number;
  /** Whether the checker compared whole values, rather than parts that the user's code selected. */
  readonly comparesWhole?: boolean;
}

/** Maximum number of operation names that a message lists. */
const MAX_NAMED = 5;

/** The scope of a checker that ran on the first `events` events of a history. */
export function scopeOf({ covers, looksAt }: Checker, events = Number.MAX_SAFE_INTEGER): CheckScope {
  return { covers: [...new Set(covers ?? looksAt ?? ALL)], events };
}

/** Returns blind spots for the successful operations that no checker examined. */
export function uncheckedOperations(history: History, scopes: readonly CheckScope[]): BlindSpot[] {
  const checkedUpTo = history.fNames.map((f) =>
    scopes.reduce((last, { covers, events }) => (isCovered(covers, f) ? Math.max(last, events) : last), -1),
  );
  const ignored: string[] = [];
  const late: string[] = [];
  for (let i = 0; i < history.length; i++) {
    const end = history.pair[i]!;
    if (history.type[i] !== INVOKE || history.process[i] === NEMESIS) continue;
    if (end < 0 || history.type[end] !== OK) continue;
    const limit = checkedUpTo[history.f[i]!]!;
    if (end >= limit) (limit < 0 ? ignored : late).push(history.fName(i));
  }
  return [
    ...(ignored.length === 0
      ? []
      : [blindSpot('unchecked-operations', `no checker examined ${describeOperations(ignored)}`)]),
    ...(late.length === 0
      ? []
      : [
          blindSpot(
            'late-operations',
            `${describeOperations(late)} ended after the test's last call to check(...) and went unchecked`,
          ),
        ]),
  ];
}

const ALL: readonly string[] = ['*'];

/** Whether a checker examines the operations with this name. */
export function isCovered(covers: CheckScope['covers'], f: string): boolean {
  return covers.includes('*') || covers.includes(f);
}

/** Formats a list of operation names: `7 operations (add and read)`. */
function describeOperations(operations: readonly string[]): string {
  const names = [...new Set(operations)].sort();
  const shown = names.length > MAX_NAMED ? [...names.slice(0, MAX_NAMED), 'others'] : names;
  return `${count(operations.length, 'operation')} (${list(shown)})`;
}

import { blindSpot, listing } from '../../../../checkers/blind-spot.ts';
import type { Verdict } from '../../../../checkers/checker.ts';
import type { History } from '../../../../histories/history.ts';
import { INVOKE, NEMESIS } from '../../../../histories/op.ts';
import { counted } from '../../text/counts.ts';
import { TESTER } from '../run/tester.ts';

/** Kinds of operations that are named in a sentence. */
const MAX_NAMED = 3;

/**
 * Reports operations that had not ended when the test did. Those of the test itself may have failed unseen, since it did not wait for them; those
 * of programs and functions on hosts may well go on.
 */
export function unended(history: History): Verdict[] {
  const open = Array.from({ length: history.length }, (_, i) => i).filter(
    (i) => history.type[i] === INVOKE && history.process[i] !== NEMESIS && history.pair[i]! < 0,
  );
  if (open.length === 0) return [];
  const own = open.filter((i) => history.node(i) === TESTER);
  const others = open.filter((i) => history.node(i) !== TESTER);
  return [
    {
      ...{ checker: 'operations', valid: true, anomalies: [], counts: { unended: open.length } },
      ...listing(
        own.length === 0
          ? []
          : [blindSpot('pending-work', `the test did not wait for the end of ${named(history, own)}`)],
      ),
      notes: others.length === 0 ? [] : [`still under way when the test ended: ${named(history, others)}`],
    },
  ];
}

/** `3 operations (add at ann, read at bob)` */
function named(history: History, operations: readonly number[]): string {
  const kinds = new Set(operations.map((i) => `${history.fName(i)} at ${history.node(i)}`));
  const names = [...kinds].slice(0, MAX_NAMED).join(', ');
  return `${counted(operations.length, 'operation')} (${names}${kinds.size > MAX_NAMED ? ' ...' : ''})`;
}

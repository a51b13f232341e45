import { blindSpot, blindSpotVerdictFields } from '../../../../checkers/blind-spot.ts';
import type { Verdict } from '../../../../checkers/checker.ts';
import type { History } from '../../../../histories/history.ts';
import { INVOKE, NEMESIS } from '../../../../histories/op.ts';
import { counted } from '../../text/counts.ts';
import { TESTER } from '../run/tester.ts';

/** Maximum number of operation kinds named in the message. */
const MAX_NAMED = 3;

/**
 * Reports operations that were still in flight when the test ended. The test's own operations are a blind spot, since they
 * may have failed unnoticed. Operations of programs and of functions on hosts may legitimately continue, and get only a note.
 */
export function unfinishedOperations(history: History): Verdict[] {
  const open = Array.from({ length: history.length }, (_, i) => i).filter(
    (i) => history.type[i] === INVOKE && history.process[i] !== NEMESIS && history.pair[i]! < 0,
  );
  if (open.length === 0) return [];
  const testOperations = open.filter((i) => history.node(i) === TESTER);
  const programOperations = open.filter((i) => history.node(i) !== TESTER);
  return [
    {
      checker: 'operations',
      valid: true,
      anomalies: [],
      counts: { unended: open.length },
      ...blindSpotVerdictFields(
        testOperations.length === 0
          ? []
          : [
              blindSpot(
                'pending-work',
                `the test did not wait for the end of ${describeOperations(history, testOperations)}`,
              ),
            ],
      ),
      notes:
        programOperations.length === 0
          ? []
          : [`still under way when the test ended: ${describeOperations(history, programOperations)}`],
    },
  ];
}

/** Summarizes operations, for example `3 operations (add at ann, read at bob)`. */
function describeOperations(history: History, operations: readonly number[]): string {
  const kinds = new Set(operations.map((i) => `${history.fName(i)} at ${history.node(i)}`));
  const names = [...kinds].slice(0, MAX_NAMED).join(', ');
  return `${counted(operations.length, 'operation')} (${names}${kinds.size > MAX_NAMED ? ' ...' : ''})`;
}

import type { History } from '../../histories/history.ts';
import type { Checker, Verdict } from '../checker.ts';
import { type Deadline, livenessVerdict } from '../deadline.ts';
import { Findings } from '../findings.ts';
import { describeOp, formatTime } from '../history/describe.ts';
import { healingOf, nodeOfOperation } from '../history/final-reads.ts';
import { operationsOf } from '../history/operations.ts';
import { phrase } from '../history/phrase.ts';
import { readingsOf } from './readings.ts';

/**
 * Checks that every clock reports an error bound once all faults have healed and the deadline has passed. A
 * reading without one is *unsynchronized*. Operations: as for `clock`.
 */
export function synchronization(deadline: Deadline): Checker {
  return {
    name: 'synchronization',
    about: 'every clock has an error bound, long enough after the last fault',
    check: (history) => livenessVerdict(history, 'synchronization', deadline, checkClocks(history, deadline)),
  };
}

function checkClocks(history: History, { within }: Deadline): Verdict {
  const findings = new Findings(history);
  const healing = healingOf(history);
  const healedAt = healing.time ?? 0;
  const due = readingsOf(history, operationsOf(history)).filter(
    ({ op }) => !healing.faulty && op.begin > healing.index && op.startTime >= healedAt + within,
  );
  for (const { op, error } of due) {
    if (error !== null) continue;
    const explain = () =>
      phrase`The clock of ${nodeOfOperation(op)} still had no error bound ${formatTime(op.startTime - healedAt)} after the last fault ended:
        ${describeOp(history, op.event)}.`;
    findings.add('unsynchronized', [op.event], explain);
  }
  const vacuous =
    due.length > 0
      ? []
      : [
          `synchronization was not checked: no clock was read after the last fault plus the ${formatTime(within)} allowed for synchronizing (--settle)`,
        ];
  return findings.verdict('synchronization', {
    compared: { count: due.length, unit: 'reading' },
    counts: { due: due.length },
    vacuous,
  });
}

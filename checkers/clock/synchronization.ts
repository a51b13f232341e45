import type { History } from '../../histories/history.ts';
import type { Checker, Verdict } from '../checker.ts';
import { type Deadline, livenessVerdict } from '../deadline.ts';
import { Findings } from '../findings.ts';
import { formatTime, nameOp } from '../history/describe.ts';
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
      phrase`${nameOp(history, op.event)} began ${formatTime(op.startTime - healedAt)} after the last fault ended, but the clock of
        ${nodeOfOperation(op)} was still unsynchronized: it reported no error bound.`;
    findings.add('unsynchronized', [op.event], explain);
  }
  const vacuous =
    due.length > 0
      ? []
      : [
          `synchronization was not checked: clocks get ${formatTime(within)} to synchronize after the last fault (--settle), and no clock was read after that`,
        ];
  return findings.verdict('synchronization', {
    compared: { count: due.length, unit: 'reading' },
    counts: { due: due.length },
    vacuous,
  });
}

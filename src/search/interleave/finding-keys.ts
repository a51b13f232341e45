// Trials that share a key show the same bug.

import { isWithin } from '../../../checkers/comparison/differences.ts';
import { conflictOf } from '../../../checkers/serial/conflicts.ts';
import { nameOf } from '../../../checkers/serial/paths.ts';
import { triggerIn } from '../../../checkers/serial/trigger.ts';
import type { Outcome } from '../../core/spec/outcome.ts';
import { symptomsOf } from '../../findings/symptom.ts';
import type { Explanation } from '../../run/trials/explain.ts';

/** Each route that fails to catch a library's exception is a bug of its own. A missing listener for `error` events affects all routes. */
export function symptomKeysOf(outcome: Outcome): string[] {
  const [symptom] = symptomsOf(outcome);
  if (symptom === undefined) return [outcome.verdicts.map(({ reason }) => reason).join()];
  const { kind, stack = [] } = symptom.anomalies[0];
  const isOfRoute = kind === 'crashed' && stack.some((line) => /^\s*(at )?async /.test(line));
  const routes = isOfRoute ? triggerIn(outcome.verdicts)?.routes : undefined;
  return routes?.map((route) => `${symptom.key}\n${route}`) ?? [symptom.key];
}

/** Findings with the same conflicting calls are one bug, whichever operations show it. */
export function keysOf(explanation: Explanation): string[] {
  // A possible violation must not hide a certain violation with the same calls.
  if (explanation.doubt !== undefined) return [explanation.doubt];
  const { kind, subtype, conflict } = explanation.anomaly!;
  const { calls } = conflictOf(explanation.run.outcome!);
  return [
    [kind, subtype, conflict].join('\n'),
    ...(calls.length < 2 ? [] : [[kind, ...calls].join('\n')]),
    ...rejectionKeysOf(explanation),
  ];
}

/** If one operation only changes the status with which others are rejected, that is one finding. */
function rejectionKeysOf({ run, match }: Explanation): string[] {
  const { participants } = run.outcome!;
  return match.mismatches.flatMap(({ differences }) =>
    participants.flatMap(({ label }, i) => {
      const name = nameOf(label, participants);
      const { actual, expected } = differences.find(({ path }) => path === `${name}.status`) ?? {};
      const isOnlyStatus =
        Number(actual) >= 400 &&
        Number(expected) >= 400 &&
        differences.every(({ path }) => isWithin(path, name));
      const other = participants[1 - i];
      return isOnlyStatus && other ? `${actual} instead of ${expected} during ${other.route}` : [];
    }),
  );
}

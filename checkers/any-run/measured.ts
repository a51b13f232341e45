import type { Checker } from '../checker.ts';
import { list } from '../history/describe.ts';

/**
 * Wraps a checker for a property that the system does not guarantee. The verdict is always valid, with a note on
 * whether the property held.
 */
export function measured(checker: Checker): Checker {
  const name = `${checker.name} (measured)`;
  return {
    name,
    about: `${checker.about}; only measured`,
    covers: [],
    check(history, options) {
      const verdict = checker.check(history, options);
      const { anomalies, counts, valid, reason } = verdict;
      const kinds = [...new Set(anomalies.map(({ kind }) => kind))];
      const summary = {
        true: 'not guaranteed, but held in this run',
        false: `not guaranteed, and did not hold: ${list(kinds)}`,
        unknown: `not guaranteed, and not known: ${reason}`,
      }[`${valid}`];
      const firstViolation = anomalies[0] === undefined ? [] : [anomalies[0].message];
      return {
        checker: name,
        valid: true,
        anomalies: [],
        counts: { ...counts, violations: anomalies.length },
        vacuous: [],
        notes: [summary, ...firstViolation],
      };
    },
  };
}

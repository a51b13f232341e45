import type { Checker, Verdict } from '../../checkers/checker.ts';
import type { History } from '../../histories/history.ts';

/**
 * Extends a checker with further checkers, which run only if it finds no violation and `isNeeded` holds. The first violation
 * becomes its verdict, so it cannot pass where one of them fails, and one bug is not reported under several names.
 */
export function followedBy(
  checker: Checker,
  further: readonly Checker[],
  isNeeded: (verdict: Verdict, history: History) => boolean = () => true,
): Checker {
  return {
    ...checker,
    check(history, options) {
      let verdict = checker.check(history, options);
      if (verdict.valid === false || options.isPreliminary || !isNeeded(verdict, history)) return verdict;
      for (const other of further) {
        const next = other.check(history, options);
        if (next.valid === false)
          return {
            compared: verdict.compared,
            ...next,
            checker: verdict.checker,
            counts: { ...verdict.counts, ...next.counts },
          };
        if (next.details?.isUndecided && !isUndecided(verdict))
          verdict = { ...verdict, notes: next.notes, details: { ...verdict.details, isUndecided: true } };
      }
      return verdict;
    },
  };
}

/** Whether a checker left a part of its property unchecked. */
export function isUndecided({ valid, details }: Verdict): boolean {
  return valid === 'unknown' || details?.isUndecided === true;
}

/** Lets a checker skip its searches, because a stronger checker runs too. */
export function preliminary(checker: Checker): Checker {
  return {
    ...checker,
    check: (history, options) => checker.check(history, { ...options, isPreliminary: true }),
  };
}

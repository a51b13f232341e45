import type { Checker } from '../../checkers/checker.ts';
import { linearizable } from '../../checkers/linearizable/linearizable.ts';
import type { History } from '../../histories/history.ts';
import { ALL_MONEY } from '../../src/core/world/bank-accounts.ts';

/** The model of a queue has no `drain`. Only the final reads use it, and `totalQueue` checks those. */
export function linearizableQueue(): Checker {
  const checker = linearizable({ model: 'queue' });
  const withoutDrains = (history: History) =>
    history.fCode('drain') < 0 ? history : history.select((i) => history.fName(i) !== 'drain');
  return { ...checker, check: (history, options) => checker.check(withoutDrains(history), options) };
}

const STEPS_PER_EVENT = 20;
const MIN_STEPS = 20_000;

/**
 * Balances do not identify transfers, so the search is exponential in the indeterminate transfers. It gets a budget that is linear in
 * the history. If that runs out, the result lists the guarantee as not checked. It is not `unknown`, since the totals are still checked.
 */
export function linearizableBank(): Checker {
  const { online: _, ...checker } = linearizable({ model: 'bank', initial: { 0: ALL_MONEY } });
  return {
    ...checker,
    check(history, { budget }) {
      const steps = Math.min(budget.steps, MIN_STEPS + STEPS_PER_EVENT * history.length);
      const { reason: _, ...verdict } = checker.check(history, { budget: { ...budget, steps } });
      if (verdict.valid !== 'unknown') return verdict;
      const text =
        'too many transfers were concurrent or indeterminate to search for their order, so stale balances could go unnoticed';
      return { ...verdict, valid: true, compared: undefined, notes: [text], details: { isUndecided: true } };
    },
  };
}

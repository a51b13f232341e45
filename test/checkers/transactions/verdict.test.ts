import { expect, test } from 'vitest';
import { Findings } from '../../../checkers/findings.ts';
import type { AnomalyKind } from '../../../checkers/transactions/anomalies.ts';
import { readTransactions } from '../../../checkers/transactions/input/micro-operations.ts';
import { transactionVerdict } from '../../../checkers/transactions/verdict.ts';
import { historyWith } from '../story.ts';

test('a model that was not decided is undecided, not possible, also where a stronger one is refuted', () => {
  const history = historyWith({ process: 0, f: 'txn', argument: [['w', 'x', 1]] });
  const verdict = transactionVerdict(
    'rw-register',
    'strong-session-serializable',
    readTransactions(history, 'rw-register'),
    new Findings(history),
    {
      found: new Set<AnomalyKind>(['read-your-writes-violation']),
      undecided: new Map<AnomalyKind, string>([['G2-item', 'the steps ran out']]),
      vacuous: [],
      committed: 1,
      acknowledged: 1,
    },
  );
  expect(verdict.valid).toBe(false);
  expect(verdict.details).toMatchObject({
    weakestBroken: ['PRAM', 'read-your-writes'],
    undecided: ['serializable', 'repeatable-read'],
  });
  expect(verdict.details!.strongestPossible).toContain('snapshot-isolation');
  expect(verdict.details!.strongestPossible).not.toContain('serializable');
  expect(verdict.notes).toEqual(['neither proven nor refuted: serializable, repeatable-read']);
});

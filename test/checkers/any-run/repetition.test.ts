import { expect, test } from 'vitest';
import { repetition } from '../../../checkers/any-run/repetition.ts';
import { DEFAULT_BUDGET } from '../../../checkers/checker.ts';
import { historyOf } from '../../../histories/builder.ts';

test('unsupported calls and replays that may differ are blind spots, once for all nodes', () => {
  const seen = (node: string, f: string, value: string) =>
    ({ time: 0, process: 'nemesis', type: 'info', node, f, value }) as const;
  const history = historyOf([
    seen('n1', 'process/refused', 'io_uring_setup, for which mariadbd asked'),
    seen('n2', 'process/refused', 'io_uring_setup, for which mariadbd asked'),
    seen('n1', 'process/spin', 'mongod'),
  ]);
  expect(repetition().check(history, { budget: DEFAULT_BUDGET })).toMatchObject({
    valid: true,
    vacuous: [
      expect.stringMatching(/^a replay may differ: mongod ran for seconds.*MOMUS_PREEMPT_AFTER/),
      expect.stringMatching(/^mariadbd tried to use io_uring_setup, which is not supported in virtual time/),
    ],
  });
});

import { expect, test } from 'vitest';
import { DEFAULT_BUDGET } from '../../../checkers/checker.ts';
import { historyOf } from '../../../histories/builder.ts';
import { checkersFor } from '../../../workloads/guarantees/checkers-for.ts';

const LEVELS = ['read-committed', 'repeatable-read', 'snapshot-isolation', 'serializable'] as const;

// biome-ignore format: one example per line
test.each([
  ['rw-register', [['w', 0, 1], ['w', 0, 2]], ['r', 0], 2, 1],
  ['rw-register', [['w', 0, 1]], ['r', 0], 1, null],
  ['append', [['append', 0, 1], ['append', 0, 2]], ['r', 0], [1, 2], [1]],
  ['sql', [['append', 0, 1], ['append-rollback', 0, 2]], ['r', 0], [1], null],
  ['sql', [['append', 0, 1], ['append', 9, 1]], ['scan', [0, 3]], [[0, [1]]], []],
  ['sql', [['insert', 0, [1, 2]]], ['select', [0, 3, 2]], [1], []],
  ['sql', [['insert', 0, [1, 1]], ['delete', 1, null, true]], ['select', [0, 3, 1]], [0], [0, 1]],
] as const)('%s: after %j, the step %j shows these writes at every isolation level', (workload, writes, read, right, wrong) => {
  const levelsThatAllow = (result: unknown) => {
    const history = historyOf([
      { process: 0, time: 0, type: 'invoke', f: 'txn', value: [...writes, [...read, null]] },
      { process: 0, time: 1, type: 'ok', f: 'txn', value: [...writes, [...read, result]] },
    ]);
    return LEVELS.filter((level) =>
      checkersFor(workload, { guarantees: [level], inTime: [] }).every(
        (checker) => checker.check(history, { budget: DEFAULT_BUDGET }).valid === true,
      ),
    );
  };
  expect(levelsThatAllow(right)).toEqual(LEVELS);
  expect(levelsThatAllow(wrong)).toEqual([]);
});

import { expect, test } from 'vitest';
import type { Checker } from '../../checkers/checker.ts';
import { convergence } from '../../checkers/replicated/convergence.ts';
import { set } from '../../checkers/sets/set.ts';
import { setFull } from '../../checkers/sets/set-full.ts';
import { check, historyWith } from './story.ts';

/** Updates with 1 and then 2, followed by one read on each node. Returns each anomaly with the nodes of its reads. */
function anomaliesOf(checker: Checker, f: string, ...results: readonly unknown[]): string[] {
  const history = historyWith(
    ...[1, 2].map((argument) => ({ process: 0, node: 'n1', f, argument, from: 20 * argument })),
    ...results.map((result, i) => ({
      process: i + 1,
      node: `n${i + 1}`,
      f: 'read',
      result,
      from: 100 + 20 * i,
    })),
  );
  return check(checker, history).anomalies.map(({ kind, ops }) =>
    [kind, ...ops.filter((i) => history.fName(i) === 'read').map((i) => history.node(i))].join(' '),
  );
}

test('a write is missing if another replica has it, and lost if none has', () => {
  expect(anomaliesOf(convergence(), 'write', 2, 1, 2)).toEqual(['missing n1 n2 n3', 'unconverged n1 n2 n3']);
  expect(anomaliesOf(convergence(), 'write', 1, 1, 1)).toEqual(['lost-update n3']);
});

test.each([set(), setFull(), setFull({ linearizable: true })])(
  '$name tells a lagging replica from a loss',
  (checker) => {
    expect(anomaliesOf(checker, 'add', [1, 2], [1, 2], [1])).toEqual(['missing n1 n2 n3']);
    expect(anomaliesOf(checker, 'add', [1], [1], [1])).toEqual(['lost n3']);
  },
);

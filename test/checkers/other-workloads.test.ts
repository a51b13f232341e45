import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { DEFAULT_BUDGET } from '../../checkers/checker.ts';
import { runCheckers, together } from '../../checkers/compose.ts';
import { linearizable } from '../../checkers/linearizable/linearizable.ts';
import { suitedTo } from '../../checkers/suited.ts';
import { ROOT } from '../source-files.ts';
import { recorded, WORKLOADS } from './other-workloads.ts';
import { check } from './story.ts';

function judge(operations: readonly string[]) {
  const history = recorded(operations);
  const { checkers, what } = suitedTo(history)!;
  const verdicts = runCheckers(checkers, history, { budget: DEFAULT_BUDGET });
  const kinds = verdicts.flatMap(({ anomalies }) => anomalies.map(({ kind }) => kind));
  return { valid: together(verdicts.map(({ valid }) => valid)), kinds, checker: verdicts[0]!.checker, what };
}

/** Rows of the table, by the names of the workloads: the checker of each. */
const rows = new Map(
  readFileSync(join(ROOT, 'docs/jepsen-and-maelstrom.md'), 'utf8')
    .split('\n')
    .map((line) => line.slice(2).split(' | '))
    // The other table of the page has two columns.
    .filter(([, , checker]) => checker?.startsWith('`'))
    .map(([name, , checker]) => [name!, checker!.replace(/ .*|`/g, '')] as const),
);

test('the table of workloads of Jepsen and Maelstrom is whole', () => {
  expect([...rows.keys()].sort()).toEqual([...Object.keys(WORKLOADS), 'cp-semaphore'].sort());
});

test.each(Object.entries(WORKLOADS))(
  'histories of %s are judged as its own checker does',
  (name, { right, wrong, kind }) => {
    expect(judge(right)).toMatchObject({ valid: true, checker: rows.get(name) });
    const found = judge(wrong);
    expect(found).toMatchObject({ valid: false, checker: rows.get(name) });
    expect(found.kinds).toContain(kind);
  },
);

test('a semaphore has as many permits as are said, and takes them back only from their holder', () => {
  const valid = (...operations: string[]) =>
    check(linearizable({ model: 'semaphore', initial: 2 }), recorded(operations)).valid;
  const by = (client: number, f: string) => `${client} ${f} "u" = {:client "c${client}"}`;
  expect(valid(by(0, 'acquire'), by(1, 'acquire'), by(0, 'release'), by(2, 'acquire'))).toBe(true);
  expect(valid(by(0, 'acquire'), by(1, 'acquire'), by(2, 'acquire'))).toBe(false);
  expect(valid(by(0, 'acquire'), by(1, 'release'))).toBe(false);
  expect(valid('0 acquire "u" info', by(0, 'release'))).toBe(true);
});

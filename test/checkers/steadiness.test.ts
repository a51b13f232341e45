import { expect, test } from 'vitest';
import { keptStateOf } from '../../checkers/history/log-consistency.ts';
import { historyWith } from './story.ts';

test.each([
  ['disk/slow', true, true],
  ['note', true, true],
  ['process/kill', false, true],
  ['disk/lose-unsynced', false, true],
  ['maintenance/restart', false, true],
  ['disk/corrupt', false, false],
])('%s: a node keeps its memory through it (%s), and from then on (%s)', (f, through, afterwards) => {
  const isSteady = keptStateOf(historyWith({ process: 'nemesis', f, argument: { node: 'n1' } }));
  expect([isSteady('n1', 0, 5), isSteady('n1', 2, 5), isSteady('n2', 0, 5)]).toEqual([
    through,
    afterwards,
    true,
  ]);
});

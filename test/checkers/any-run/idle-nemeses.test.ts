import { expect, test } from 'vitest';
import { idleNemeses } from '../../../checkers/any-run/idle-nemeses.ts';
import { historyWith } from '../story.ts';

const clock = [{ name: 'clock', kinds: new Set(['clock/step']) }];
const step = { process: 'nemesis', f: 'clock/step', argument: { node: 'n1', by: 1 } } as const;

test('a nemesis is idle if every fault that it tried has failed', () => {
  const failed = { ...step, error: 'no clocks here' };
  expect(idleNemeses(historyWith(failed), clock)).toMatchObject([
    { name: 'idle-nemesis:clock', text: 'the clock nemesis injected no fault: no clocks here' },
  ]);
  expect(idleNemeses(historyWith(failed, step), clock)).toEqual([]);
});

test('a nemesis is idle if no fault found its process', () => {
  const kill = [{ name: 'kill', kinds: new Set(['process/kill-one']) }];
  const fault = {
    process: 'nemesis',
    f: 'process/kill-one',
    argument: { node: 'n1', process: 'typo' },
  } as const;
  const missed = { ...fault, result: 'no such process' };
  expect(idleNemeses(historyWith(missed), kill)).toMatchObject([
    { text: 'the kill nemesis injected no fault: no such process' },
  ]);
  expect(idleNemeses(historyWith(missed, { ...fault, result: 'killed' }), kill)).toEqual([]);
});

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

import { expect, test, vi } from 'vitest';
import { MILLISECOND } from '../../../src/core/world/nanos.ts';
import { inWorld, sleep, toyWorld } from './toy.ts';

test('with `trace`, the artifacts have the events that actors trace, and their logs still reach the console', async () => {
  const printed = vi.spyOn(console, 'log').mockImplementation(() => {});
  const { world } = toyWorld(
    2,
    (context) => ({
      onStart: () => context.setTimer('greet', MILLISECOND),
      onTimer() {
        console.log('at work');
        context.trace({ greets: context.id });
      },
    }),
    { trace: true },
  );
  const { trace } = await inWorld(world, async () => {
    await sleep(world, 50 * MILLISECOND);
    return world.stop();
  });
  expect(trace).toEqual([
    { time: MILLISECOND, node: 'n1', event: { greets: 'n1' } },
    { time: MILLISECOND, node: 'n2', event: { greets: 'n2' } },
  ]);
  expect(printed.mock.calls).toEqual([['at work'], ['at work']]);
  printed.mockRestore();
});

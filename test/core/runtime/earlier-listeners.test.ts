import { expect, test, vi } from 'vitest';
import type { Travel } from '../../../src/core/runtime/legacy-listeners.ts';
import { resolveSpec } from '../../../src/core/spec/resolve.ts';
import { MILLISECOND } from '../../../src/core/world/nanos.ts';
import { runSpec } from '../../../src/run/perform/run-spec.ts';
import { registry } from '../../../src/run/registry.ts';
import { inWorld, sleep, toyWorld } from '../../worlds/sim/toy.ts';

test('listeners of 0.1.0 hear the events and the messages of a simulated world, and what programs trace', async () => {
  const steps: string[] = [];
  const travels: Travel[] = [];
  const printed = vi.spyOn(console, 'log').mockImplementation(() => {});
  const { world } = toyWorld(
    2,
    (context) => ({
      onStart: () => context.setTimer('greet', MILLISECOND),
      onTimer() {
        console.log('at work');
        context.trace({ greets: context.id });
        if (context.id === 'n1') context.send('n2', 'hello');
      },
    }),
    { onStep: (line) => steps.push(line), onTravel: (travel) => travels.push(travel), trace: true },
  );
  const { trace } = await inWorld(world, async () => {
    await sleep(world, 50 * MILLISECOND);
    return world.stop();
  });
  expect(steps).toEqual([
    '1ms n1 timer greet',
    '1ms n2 timer greet',
    expect.stringMatching(/ n1 -> n2 "hello"$/),
  ]);
  expect(travels).toEqual([
    { from: 'n1', to: 'n2', sent: MILLISECOND, arrives: expect.any(Number), content: 'hello' },
  ]);
  expect(trace).toEqual([
    { time: MILLISECOND, node: 'n1', event: { greets: 'n1' } },
    { time: MILLISECOND, node: 'n2', event: { greets: 'n2' } },
  ]);
  expect(printed.mock.calls).toEqual([['at work'], ['at work']]);
  printed.mockRestore();
});

test('runSpec tells them too', async () => {
  const resolved = resolveSpec({ system: 'raft', timeLimit: 2e8, seed: 1 }, registry);
  let steps = 0;
  const travels: Travel[] = [];
  await runSpec(resolved, { onStep: () => steps++, onTravel: (travel) => travels.push(travel) });
  expect(steps).toBeGreaterThan(100);
  expect(travels.some(({ from }) => typeof from === 'number')).toBe(true);
});

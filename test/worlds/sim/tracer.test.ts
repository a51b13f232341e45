import { expect, test } from 'vitest';
import type { Happening } from '../../../src/core/world/happening.ts';
import { MILLISECOND, SECOND } from '../../../src/core/world/nanos.ts';
import { inWorld, sleep, type Toy, toyWorld } from './toy.ts';

/** All that happens in a world of two nodes while `body` goes on. */
async function hear(toy: Toy, body: (toy: ReturnType<typeof toyWorld>) => Promise<unknown>) {
  const heard: Happening[] = [];
  const made = toyWorld(2, toy, { onHappening: (happening) => heard.push(happening), states: true });
  await inWorld(made.world, () => body(made));
  const only = <W extends Happening['what']>(what: W) =>
    heard.filter((one): one is Extract<Happening, { what: W }> => one.what === what);
  return { heard, only };
}

test('a message has the same number when it is sent and when it is received, also by a node that was paused', async () => {
  const { only } = await hear(
    (c) => ({
      onRequest: () => c.send('n2', 'hello'),
      onMessage: () => {},
    }),
    async ({ world, request }) => {
      await world.inject({ kind: 'process/pause', node: 'n2' });
      request('n1', 'greet').catch(() => {});
      await sleep(world, SECOND);
      await world.inject({ kind: 'process/resume', node: 'n2' });
      await sleep(world, SECOND);
    },
  );
  const sent = only('sent').find(({ content }) => content === 'hello')!;
  const received = only('received').find(({ content }) => content === 'hello')!;
  expect(received.message).toBe(sent.message);
  expect(received).toMatchObject({ from: 'n1', to: 'n2' });
  expect(received.time).toBeGreaterThanOrEqual(SECOND);
  expect(sent.arrives).toBeLessThan(100 * MILLISECOND);
});

test('a message that is lost on the way never arrives', async () => {
  const { only } = await hear(
    (c) => ({ onRequest: () => c.send('n2', 'hello') }),
    async ({ world, request }) => {
      await world.inject({ kind: 'network/cut', grudge: { n2: ['n1'] }, mode: 'drop' });
      request('n1', 'greet').catch(() => {});
      await sleep(world, SECOND);
    },
  );
  expect(only('sent').find(({ content }) => content === 'hello')).toMatchObject({ arrives: null });
  expect(only('received').map(({ content }) => content)).toEqual(['greet']);
  expect(only('fault')).toMatchObject([{ fault: { kind: 'network/cut' } }]);
});

test('what a program prints is heard with its node, also after an await, and not printed', async () => {
  const { only } = await hear(
    (c) => ({
      async onRequest(id) {
        console.log('asked', { by: id.client });
        await Promise.resolve();
        console.error('still at it');
        c.reply(id, null);
      },
    }),
    ({ request }) => Promise.all([request('n1', null), request('n2', null)]),
  );
  const printed = only('console').map(({ node, level, text }) => [node, level, text]);
  expect(printed.filter(([node]) => node === 'n1')).toEqual([
    ['n1', 'log', "asked { by: 'c1' }"],
    ['n1', 'error', 'still at it'],
  ]);
  expect(printed.filter(([node]) => node === 'n2')).toHaveLength(2);
});

test('timers, disk calls, traces, and the changes of what a node holds are heard', async () => {
  const { heard } = await hear(
    (c) => ({
      count: 0,
      onStart() {
        if (c.id === 'n1') c.setTimer('tick', SECOND);
      },
      onTimer(this: { count: number }) {
        this.count++;
        c.trace({ ticked: this.count });
        c.disk.write('count', String(this.count));
        c.disk.sync('done');
      },
    }),
    ({ world }) => sleep(world, 2 * SECOND),
  );
  const atOne = heard.filter((one) => 'node' in one && one.node === 'n1').map(({ time: _, ...one }) => one);
  expect(atOne).toEqual([
    { what: 'started', node: 'n1' },
    { what: 'state', node: 'n1', changed: { count: 0 } },
    { what: 'timer', node: 'n1', name: 'tick' },
    { what: 'trace', node: 'n1', event: { ticked: 1 } },
    { what: 'disk', node: 'n1', call: 'write', file: 'count', data: '1' },
    { what: 'disk', node: 'n1', call: 'sync', file: 'done' },
    { what: 'state', node: 'n1', changed: { count: 1 } },
    { what: 'synced', node: 'n1', tag: 'done' },
  ]);
});

test('crashes, stops, kills and starts are heard in their order', async () => {
  const { heard } = await hear(
    (c) => ({
      onRequest(_, query) {
        if (query === 'stop') c.stop('told to');
        throw new Error('broken');
      },
    }),
    async ({ world, request }) => {
      await request('n1', 'crash').catch(() => {});
      await sleep(world, 2 * SECOND);
      await request('n1', 'stop').catch(() => {});
      await sleep(world, 2 * SECOND);
      await world.inject({ kind: 'process/kill', node: 'n1' });
    },
  );
  const lives = heard.filter(
    (one) =>
      ['started', 'crashed', 'stopped', 'killed'].includes(one.what) && 'node' in one && one.node === 'n1',
  );
  expect(lives.map(({ what }) => what)).toEqual([
    'started',
    'crashed',
    'started',
    'stopped',
    'started',
    'killed',
  ]);
});

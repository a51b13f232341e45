import { expect, test } from 'vitest';
import { ClientThread } from '../../../src/core/controller/client-thread.ts';

test.each([
  ['cluster', ['0/0', '0/1']],
  [undefined, [undefined, undefined]],
] as const)(
  'with the session scope %s, the clients of a process get the random streams %j',
  async (sessionScope, expected) => {
    const streams: unknown[] = [];
    const world = {
      after: () => () => {},
      client(_: number, stream?: string) {
        streams.push(stream);
        return { async open() {}, invoke: async () => ({ type: 'ok' }), async close() {} };
      },
    };
    const thread = new ClientThread(world as never, {
      thread: 0,
      concurrency: 1,
      timeout: 1,
      onMistake() {},
    });
    for (const node of ['n1', 'n2']) {
      const invocation = thread.prepare({ thread: 0, f: 'read', value: null, sessionScope }, node);
      await new Promise((resolve) => thread.perform(invocation, node, resolve));
    }
    expect(streams).toEqual(expected);
  },
);

// @module-tag slow
import { expect, test } from 'vitest';
import { dequeue } from '../../../../src/systems/servers/zookeeper/queue.ts';
import { compareAndSet } from '../../../../src/systems/servers/zookeeper/registers.ts';
import { LaggingServer } from './lagging-server.ts';

test('a compare-and-set at a server that lags compares with what was committed', async () => {
  const server = new LaggingServer();
  server.commit('/x', 1);
  const attempt = { changes: false };
  expect(await compareAndSet(server.connection(), '/x', [1, 2], attempt)).toEqual({ type: 'ok' });
  expect(server.valueOf('/x')).toBe(2);
  server.commit('/x', 3);
  expect(await compareAndSet(server.connection(), '/x', [2, 4], attempt)).toEqual({
    type: 'fail',
    error: 'mismatch',
  });
  expect(server.valueOf('/x')).toBe(3);
});

test('a compare-and-set that somebody forestalls looks again, and has then changed nothing', async () => {
  const server = new LaggingServer();
  server.commit('/x', 1);
  server.afterRead = () => {
    server.afterRead = () => {};
    server.commit('/x', 2);
  };
  const attempt = { changes: false };
  expect(await compareAndSet(server.connection(), '/x', [1, 3], attempt)).toEqual({
    type: 'fail',
    error: 'mismatch',
  });
  expect(attempt.changes).toBe(false);
  expect(server.valueOf('/x')).toBe(2);
});

test('a queue is empty only if nothing is left of what was committed', async () => {
  const server = new LaggingServer();
  server.commit('/queue-0000000001', 'a');
  const attempt = { changes: false };
  expect(await dequeue(server.connection(), attempt)).toEqual({ type: 'ok', value: 'a' });
  expect(await dequeue(server.connection(), { changes: false })).toEqual({ type: 'fail', error: 'empty' });
});

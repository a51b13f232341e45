import { expect, test } from 'vitest';
import { MILLISECOND, MINUTE, SECOND } from '../../../../src/core/world/nanos.ts';
import { connected, Reader, ToyLan } from './toy-lan.ts';

const cut = { kind: 'network/cut', grudge: { a: ['b'], b: ['a'] }, mode: 'drop' } as const;

test('what is written at one end is read at the other, both ways', () => {
  const toy = new ToyLan();
  const { client, server } = connected(toy);
  client.write('GET');
  toy.pass(10 * MILLISECOND);
  server.write('200');
  toy.pass(10 * MILLISECOND);
  expect([client.text, server.text]).toEqual(['200', 'GET']);
  expect(client.events).toEqual(['connected']);
});

test('a write over a healthy link costs one event', () => {
  const toy = new ToyLan();
  const { client, server } = connected(toy);
  toy.pass(SECOND);
  const before = toy.events;
  for (let i = 0; i < 1000; i++) {
    client.write('x');
    toy.pass(20 * MILLISECOND);
  }
  expect(server.text).toHaveLength(1000);
  // One more for each time that the test lets pass.
  expect(toy.events - before).toBe(2000);
});

test('a connection that nobody listens for is refused', () => {
  const toy = new ToyLan();
  const socket = new Reader(toy.a.connect({ address: toy.b.address, port: 81 }) as never);
  toy.pass(10 * MILLISECOND);
  expect(socket.events).toEqual(['ECONNREFUSED']);
});

test('a machine without power does not answer: the caller gives up after two minutes', () => {
  const toy = new ToyLan();
  toy.b.losePower();
  const socket = new Reader(toy.a.connect({ address: toy.b.address, port: 80 }) as never);
  toy.pass(126 * SECOND);
  expect(socket.events).toEqual([]);
  toy.pass(2 * SECOND);
  expect(socket.events).toEqual(['ETIMEDOUT']);
});

test('each end can finish while the other goes on', () => {
  const toy = new ToyLan();
  const { client, server } = connected(toy);
  client.write('question');
  client.socket.shutdown();
  toy.pass(10 * MILLISECOND);
  expect(server.events).toEqual(['EOF']);
  server.write('answer');
  server.socket.shutdown();
  toy.pass(10 * MILLISECOND);
  expect([client.text, ...client.events]).toEqual(['answer', 'connected', 'EOF']);
  expect(client.write('more')).toBe('EPIPE');
});

test('who closes without having read all resets the connection', () => {
  const toy = new ToyLan();
  const { client, server } = connected(toy);
  server.reading = false;
  client.write('unread');
  toy.pass(10 * MILLISECOND);
  server.socket.close();
  toy.pass(10 * MILLISECOND);
  expect(client.events).toEqual(['connected', 'ECONNRESET']);
});

test('what is sent to somebody who has closed is answered by a reset', () => {
  const toy = new ToyLan();
  const { client, server } = connected(toy);
  server.write('bye');
  server.socket.close();
  toy.pass(10 * MILLISECOND);
  expect([client.text, ...client.events]).toEqual(['bye', 'connected', 'EOF']);
  expect(client.write('still there?')).toBe(12);
  toy.pass(10 * MILLISECOND);
  expect(client.write('hello?')).toBe('EPIPE');
});

test('a cut of a second delays what is sent, and breaks nothing', () => {
  const toy = new ToyLan();
  const { client, server } = connected(toy);
  toy.inject(cut);
  client.write('one ');
  toy.pass(500 * MILLISECOND);
  client.write('two');
  toy.pass(500 * MILLISECOND);
  expect(server.text).toBe('');
  toy.inject({ kind: 'network/heal' });
  toy.pass(SECOND);
  expect([server.text, server.reads.length]).toEqual(['one two', 1]);
  expect([client.events, server.events]).toEqual([['connected'], []]);
});

test('a cut of 20 minutes breaks the connection of whoever sends, and the other end hears of it when it sends', () => {
  const toy = new ToyLan();
  const { client, server } = connected(toy);
  toy.inject(cut);
  client.write('lost');
  toy.pass(15 * MINUTE);
  expect(client.events).toEqual(['connected']);
  toy.pass(5 * MINUTE);
  expect(client.events).toEqual(['connected', 'ETIMEDOUT']);
  toy.inject({ kind: 'network/heal' });
  toy.pass(20 * MINUTE);
  expect(server.events).toEqual([]);
  server.write('anybody?');
  toy.pass(SECOND);
  expect(server.events).toEqual(['ECONNRESET']);
});

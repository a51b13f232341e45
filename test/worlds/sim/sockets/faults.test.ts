// @module-tag slow

import { expect, test } from 'vitest';
import { MILLISECOND, MINUTE, SECOND } from '../../../../src/core/world/nanos.ts';
import type { Call } from '../../../../src/worlds/sim/traffic.ts';
import { connected, Reader, ToyLan } from './toy-lan.ts';

const both = [
  ['a', 'b'],
  ['b', 'a'],
] as const;

test('a lost acknowledgement: the data has arrived, and its sender learns only that the connection broke', () => {
  const toy = new ToyLan();
  const { client, server } = connected(toy);
  toy.inject({ kind: 'network/cut', grudge: { a: ['b'] }, mode: 'drop' });
  client.write('pay 100');
  toy.pass(10 * MILLISECOND);
  expect(server.text).toBe('pay 100');
  toy.pass(20 * MINUTE);
  expect(client.events).toEqual(['connected', 'ETIMEDOUT']);
  expect(server.text).toBe('pay 100');
});

test('a link that resets connections breaks both ends at the next packet', () => {
  const toy = new ToyLan();
  const { client, server } = connected(toy);
  toy.inject({ kind: 'network/cut', grudge: { b: ['a'] }, mode: 'reset' });
  toy.pass(MINUTE);
  expect([client.events, server.events]).toEqual([['connected'], []]);
  client.write('x');
  toy.pass(10 * MILLISECOND);
  expect([client.events, server.events]).toEqual([['connected', 'ECONNRESET'], ['ECONNRESET']]);
  const again = new Reader(toy.a.connect({ address: toy.b.address, port: 80 }) as never);
  toy.pass(10 * MILLISECOND);
  expect(again.events).toEqual(['ECONNREFUSED']);
});

test('all connections of two machines can be broken at once, those with others stay', () => {
  const toy = new ToyLan();
  const { client, server } = connected(toy);
  const other = connected(toy, toy.a, toy.c);
  toy.lan.reset('b', 'a');
  expect([client.events, server.events]).toEqual([['connected', 'ECONNRESET'], ['ECONNRESET']]);
  expect([other.client.events, other.server.events]).toEqual([['connected'], []]);
});

test('a machine that lost its power says nothing, and knows nothing of old connections when it is back', () => {
  const toy = new ToyLan();
  const { client, server } = connected(toy);
  toy.b.losePower();
  client.write('x');
  toy.pass(MINUTE);
  expect([client.events, server.events]).toEqual([['connected'], []]);
  toy.b.regainPower();
  toy.pass(MINUTE);
  expect(client.events).toEqual(['connected', 'ECONNRESET']);
});

test('who only listens never hears that the other machine is gone, unless it keeps the connection alive', () => {
  const toy = new ToyLan();
  const { client } = connected(toy);
  const kept = connected(toy, toy.a, toy.c).client;
  kept.socket.keepAlive({ idle: 60 * SECOND, interval: 10 * SECOND, count: 9 });
  toy.pass(10 * MINUTE);
  expect(kept.events).toEqual(['connected']);
  toy.b.losePower();
  toy.c.losePower();
  toy.pass(2 * MINUTE);
  expect(kept.events).toEqual(['connected']);
  toy.pass(10 * MINUTE);
  expect([client.events, kept.events]).toEqual([['connected'], ['connected', 'ETIMEDOUT']]);
});

test('a peer that was killed during a long cut is never heard of: half of the connection stays open', () => {
  const toy = new ToyLan();
  const { client, server } = connected(toy);
  toy.inject({ kind: 'network/cut', grudge: { a: ['b'], b: ['a'] }, mode: 'drop' });
  server.socket.close();
  toy.pass(5 * MINUTE);
  toy.inject({ kind: 'network/heal' });
  toy.pass(60 * MINUTE);
  expect(client.events).toEqual(['connected']);
  client.write('x');
  toy.pass(SECOND);
  expect(client.events).toEqual(['connected', 'ECONNRESET']);
});

test('who does not read holds up who writes, and nobody else', () => {
  const toy = new ToyLan();
  const { client, server } = connected(toy);
  server.reading = false;
  const block = Buffer.alloc(64 * 1024, 'x');
  let written = 0;
  for (let taken = 1; taken > 0; written += taken) {
    taken = client.socket.write(block) as number;
    toy.pass(10 * MILLISECOND);
  }
  expect(written).toBe(2 * 256 * 1024);
  toy.pass(30 * MINUTE);
  expect(client.events).toEqual(['connected']);
  server.reading = true;
  server.read();
  toy.pass(SECOND);
  expect(client.events).toEqual(['connected', 'writable']);
  expect(server.text).toHaveLength(written);
});

test('who writes to somebody that does not read learns that his machine is gone', () => {
  const toy = new ToyLan();
  const { client, server } = connected(toy);
  server.reading = false;
  for (let taken = 1; taken > 0; toy.pass(10 * MILLISECOND))
    taken = client.socket.write(Buffer.alloc(64 * 1024)) as number;
  toy.b.losePower();
  toy.pass(30 * MINUTE);
  expect(client.events).toEqual(['connected', 'ETIMEDOUT']);
});

test('a slow line lets long data trickle', () => {
  const toy = new ToyLan();
  const { client, server } = connected(toy);
  toy.inject({ kind: 'network/shape', links: both, policy: { bandwidth: 10_000 } });
  client.write('x'.repeat(50_000));
  toy.pass(2.5 * SECOND);
  expect(server.text.length).toBeGreaterThan(20_000);
  expect(server.text.length).toBeLessThan(30_000);
  toy.pass(3 * SECOND);
  expect(server.text).toHaveLength(50_000);
});

test('what a slow link held up comes at once when the link is well again', () => {
  const toy = new ToyLan();
  const { client, server } = connected(toy);
  toy.inject({ kind: 'network/shape', links: both, policy: { latency: { base: 30 * SECOND, tail: 0 } } });
  client.write('x');
  toy.pass(SECOND);
  toy.lan.hasten('a', 'b', toy.now + MILLISECOND);
  toy.pass(2 * MILLISECOND);
  expect(server.text).toBe('x');
});

test('long writes arrive in pieces, and small ones together, by chance', () => {
  const counts = (write: (client: Reader) => void) =>
    new Set(
      Array.from({ length: 30 }, (_, seed) => {
        const toy = new ToyLan(seed);
        const { client, server } = connected(toy);
        write(client);
        toy.pass(SECOND);
        return server.reads.length;
      }),
    );
  expect(counts((client) => client.write('x'.repeat(5000)))).toEqual(new Set([1, 2]));
  expect(counts((client) => [client.write('{'), client.write('}')])).toEqual(new Set([1, 2]));
});

test('a late request arrives whole and in order, although its sender has seen a reset', () => {
  const toy = new ToyLan();
  const { client, server } = connected(toy);
  const calls: Call[] = [];
  toy.a.traffic.callObservers.add((call) => calls.push(call));
  client.write('in flight, ');
  calls[0]!.request.hold();
  client.write('held');
  const release = calls[0]!.request.resetSender();
  toy.pass(MINUTE);
  expect([client.events, server.events, server.text]).toEqual([['connected', 'ECONNRESET'], [], '']);
  release(true);
  toy.pass(MILLISECOND);
  expect([server.events, server.text]).toEqual([['EOF'], 'in flight, held']);
});

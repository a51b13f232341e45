// @module-tag slow
import { expect, test } from 'vitest';
import { SECOND } from '../../../../src/core/world/nanos.ts';
import type { DatagramSocket } from '../../../../src/worlds/sim/sockets/datagram-socket.ts';
import type { NetworkStack } from '../../../../src/worlds/sim/sockets/network-stack.ts';
import { ToyLan } from './toy-lan.ts';

const link = [['a', 'b']] as const;

function open(stack: NetworkStack, address = '0.0.0.0', port = 53, shared = false): DatagramSocket {
  const socket = stack.openDatagrams(address, port, { shared });
  if (typeof socket === 'string') throw new Error(socket);
  return socket;
}

function received(socket: DatagramSocket): string[] {
  const all: string[] = [];
  for (let next = socket.receive(); next !== null; next = socket.receive())
    all.push(typeof next === 'string' ? next : Buffer.from(next.bytes).toString());
  return all;
}

/** What of a hundred numbered datagrams arrives. */
function hundred(toy: ToyLan, length = 1): number[] {
  const [from, to] = [open(toy.a), open(toy.b)];
  for (let i = 0; i < 100; i++) {
    from.send(new Uint8Array(length).fill(i), { address: toy.b.address, port: 53 });
    toy.pass(1_000_000);
  }
  toy.pass(SECOND);
  const numbers: number[] = [];
  for (let next = to.receive(); next !== null; next = to.receive())
    if (typeof next !== 'string') numbers.push(next.bytes[0]!);
  return numbers;
}

test('datagrams arrive whole, with the address of their sender', () => {
  const toy = new ToyLan();
  const [a, b] = [open(toy.a, '0.0.0.0', 0), open(toy.b)];
  a.send(Buffer.from('one'), { address: toy.b.address, port: 53 });
  a.send(Buffer.from(''), { address: toy.b.address, port: 53 });
  toy.pass(SECOND);
  expect(b.receive()).toMatchObject({
    from: { address: toy.a.address, port: a.claim.port },
    to: toy.b.address,
    bytes: Buffer.from('one'),
  });
  expect(b.receive()).toMatchObject({ bytes: { length: 0 } });
  expect(b.receive()).toBeNull();
});

test('they are lost, doubled and overtaken as the link does it', () => {
  const all = Array.from({ length: 100 }, (_, i) => i);
  expect(hundred(new ToyLan())).toEqual(all);
  const lossy = new ToyLan();
  lossy.inject({ kind: 'network/shape', links: link, policy: { loss: 0.2 } });
  expect(hundred(lossy).length).toBeLessThan(95);
  const doubling = new ToyLan();
  doubling.inject({ kind: 'network/shape', links: link, policy: { duplicate: 0.5 } });
  expect(hundred(doubling).length).toBeGreaterThan(130);
  const unordered = new ToyLan();
  unordered.inject({ kind: 'network/shape', links: link, policy: { reorder: 0.5 } });
  const got = hundred(unordered);
  expect(got).not.toEqual(all);
  expect(got.sort((a, b) => a - b)).toEqual(all);
});

test('a long datagram is lost more often, with any of its fragments', () => {
  const count = (length: number) => {
    const toy = new ToyLan();
    toy.inject({ kind: 'network/shape', links: link, policy: { loss: 0.1 } });
    return hundred(toy, length).length;
  };
  expect(count(1000)).toBeGreaterThan(80);
  expect(count(20_000)).toBeLessThan(40);
});

test('a receiver that does not read loses what is too much', () => {
  const toy = new ToyLan();
  expect(hundred(toy, 10_000)).toHaveLength(21);
});

test('who has a peer hears only that, and learns when nobody is there', () => {
  const toy = new ToyLan();
  const [a, b, c] = [open(toy.a), open(toy.b), open(toy.c)];
  a.peer = { address: toy.b.address, port: 53 };
  b.send(Buffer.from('b'), { address: toy.a.address, port: 53 });
  c.send(Buffer.from('c'), { address: toy.a.address, port: 53 });
  toy.pass(SECOND);
  expect(received(a)).toEqual(['b']);
  a.peer = { address: toy.b.address, port: 54 };
  expect(a.send(Buffer.from('x'))).toBeNull();
  toy.pass(SECOND);
  expect(received(a)).toEqual(['ECONNREFUSED']);
  c.send(Buffer.from('x'), { address: toy.b.address, port: 54 });
  toy.pass(SECOND);
  expect(received(c)).toEqual([]);
});

test('groups and broadcasts reach all who are among them', () => {
  const toy = new ToyLan();
  const [a, b, c] = [open(toy.a), open(toy.b), open(toy.c)];
  const group = { address: '239.1.2.3', port: 53 };
  expect([a.joinGroup('10.0.0.1'), a.joinGroup('239.1.2.3'), b.joinGroup('239.1.2.3')]).toEqual([
    'EINVAL',
    null,
    null,
  ]);
  a.send(Buffer.from('group'), group);
  toy.pass(SECOND);
  expect([a, b, c].map(received)).toEqual([['group'], ['group'], []]);
  a.loopsMulticast = false;
  a.send(Buffer.from('others'), group);
  toy.pass(SECOND);
  expect([a, b, c].map(received)).toEqual([[], ['others'], []]);
  const all = { address: '255.255.255.255', port: 53 };
  expect(a.send(Buffer.from('all'), all)).toBe('EACCES');
  a.broadcasts = true;
  a.send(Buffer.from('all'), all);
  toy.pass(SECOND);
  expect([b, c].map(received)).toEqual([['all'], ['all']]);
});

test('calls that cannot be are refused', () => {
  const toy = new ToyLan();
  const a = open(toy.a);
  expect(a.send(new Uint8Array(65_508), { address: toy.b.address, port: 53 })).toBe('EMSGSIZE');
  expect(a.send(new Uint8Array(1))).toBe('EDESTADDRREQ');
  expect(a.send(new Uint8Array(1), { address: '8.8.8.8', port: 53 })).toBe('ENETUNREACH');
  expect(toy.a.openDatagrams('0.0.0.0', 53)).toBe('EADDRINUSE');
  expect(toy.a.openDatagrams('0.0.0.0', 53, { shared: true })).toBe('EADDRINUSE');
  expect(toy.a.openDatagrams(toy.b.address, 54)).toBe('EADDRNOTAVAIL');
  open(toy.a, '0.0.0.0', 55, true);
  open(toy.a, '0.0.0.0', 55, true);
});

// @module-tag slow
import { expect, test } from 'vitest';
import { SECOND } from '../../../../src/core/world/nanos.ts';
import { mapped, plainAddress } from '../../../../src/worlds/sim/sockets/address.ts';
import { Listener } from '../../../../src/worlds/sim/sockets/listener.ts';
import type { NetworkStack } from '../../../../src/worlds/sim/sockets/network-stack.ts';
import { Reader, ToyLan } from './toy-lan.ts';

function listen(stack: NetworkStack, address: string, port: number, backlog = 511, only6 = false) {
  const claim = stack.bind(address, port, { only6 });
  return typeof claim === 'string' ? claim : stack.listen(claim, backlog);
}

function call(toy: ToyLan, from: NetworkStack, address: string, port: number) {
  const socket = from.connect({ address, port });
  if (typeof socket === 'string') return socket;
  const { events } = new Reader(socket);
  toy.pass(20 * SECOND);
  return events[0];
}

test('addresses are known in whatever way they are written', () => {
  expect(plainAddress('::ffff:10.0.0.1')).toBe('10.0.0.1');
  expect(plainAddress('0:0:0:0:0:0:0:1')).toBe('::1');
  expect(plainAddress('fe80::1%eth0')).toBe('fe80::1');
  expect(plainAddress('localhost')).toBeUndefined();
  expect(mapped('10.0.0.1')).toBe('::ffff:10.0.0.1');
});

test('a server is reached at the addresses at which it listens', () => {
  const toy = new ToyLan();
  const { a, b } = toy;
  listen(b, '::', 1);
  listen(b, '0.0.0.0', 2);
  listen(b, '127.0.0.1', 3);
  listen(b, b.address, 4);
  listen(b, '::', 5, 511, true);
  const reached = (from: NetworkStack, address: string) =>
    [1, 2, 3, 4, 5].filter((port) => call(toy, from, address, port) === 'connected');
  expect(reached(a, b.address)).toEqual([1, 2, 4]);
  expect(reached(b, b.address)).toEqual([1, 2, 4]);
  expect(reached(b, '127.0.0.1')).toEqual([1, 2, 3]);
  expect(reached(b, '0.0.0.0')).toEqual([1, 2, 3]);
  expect(reached(b, '::1')).toEqual([1, 5]);
  expect(reached(a, '127.0.0.1')).toEqual([]);
});

test('where nobody can be the call fails, at once or after a while', () => {
  const toy = new ToyLan();
  expect(call(toy, toy.a, '10.0.7.7', 80)).toBe('EHOSTUNREACH');
  expect(call(toy, toy.a, '8.8.8.8', 80)).toBe('ENETUNREACH');
  expect(call(toy, toy.a, '2001:db8::1', 80)).toBe('ENETUNREACH');
});

test('a port has one server, and a server may start again at once', () => {
  const { a } = new ToyLan();
  const claim = a.bind('::', 80);
  if (typeof claim === 'string') throw new Error(claim);
  expect(a.listen(claim, 1)).toBeInstanceOf(Listener);
  expect(a.bind('0.0.0.0', 80)).toBe('EADDRINUSE');
  expect(a.bind('127.0.0.1', 80)).toBe('EADDRINUSE');
  expect(a.bind('10.0.0.2', 80)).toBe('EADDRNOTAVAIL');
  a.unbind(claim);
  expect(listen(a, '0.0.0.0', 80)).toBeInstanceOf(Listener);
  expect(listen(a, '::', 80, 1, true)).toBeInstanceOf(Listener);
});

test('two that have bound the same port cannot both listen', () => {
  const { a } = new ToyLan();
  const claims = [a.bind('::', 80), a.bind('::', 80)];
  const listeners = claims.map((claim) => (typeof claim === 'string' ? claim : a.listen(claim, 1)));
  expect(listeners).toEqual([expect.any(Listener), 'EADDRINUSE']);
});

test('callers get ports of their own, and give them back', () => {
  const toy = new ToyLan();
  listen(toy.b, '::', 80);
  const ports = new Set<number>();
  for (let i = 0; i < 30_000; i++) {
    const socket = toy.a.connect({ address: toy.b.address, port: 80 });
    if (typeof socket === 'string') throw new Error(socket);
    ports.add(socket.local.port);
    socket.close();
  }
  expect(ports.size).toBe(61_000 - 32_768);
});

test('a server that accepts nobody lets some wait, and the others call again', () => {
  const toy = new ToyLan();
  const listener = listen(toy.b, '::', 80, 1) as Listener;
  const callers = Array.from(
    { length: 5 },
    () => new Reader(toy.a.connect({ address: toy.b.address, port: 80 }) as never),
  );
  toy.pass(SECOND / 2);
  for (const caller of callers) caller.write('hello');
  toy.pass(30 * SECOND);
  const accepted: Reader[] = [];
  const accept = () => {
    for (let next = listener.accept(); next !== null; next = listener.accept())
      accepted.push(new Reader(next));
  };
  accept();
  expect(accepted).toHaveLength(2);
  listener.onReady = accept;
  toy.pass(120 * SECOND);
  expect(accepted.map(({ text }) => text)).toEqual(callers.map(() => 'hello'));
});

test('those who wait for a server that closes are reset', () => {
  const toy = new ToyLan();
  const claim = toy.b.bind('::', 80);
  if (typeof claim === 'string') throw new Error(claim);
  toy.b.listen(claim, 511);
  const caller = new Reader(toy.a.connect({ address: toy.b.address, port: 80 }) as never);
  toy.pass(SECOND);
  toy.b.unbind(claim);
  toy.pass(SECOND);
  expect(caller.events).toEqual(['connected', 'ECONNRESET']);
});

test('a Unix socket is reached by its path, which stays taken until its file is removed', () => {
  const toy = new ToyLan();
  const { unix } = toy.a;
  expect(toy.a.connectUnix('/run/db')).toBe('ENOENT');
  const listener = unix.listen(unix.bind('/run/db') as object, 511);
  const client = new Reader(toy.a.connectUnix('/run/db') as never);
  toy.pass(SECOND);
  const server = new Reader(listener.accept()!);
  client.write('hello');
  toy.pass(SECOND);
  expect(server.text).toBe('hello');
  listener.close();
  expect(toy.a.connectUnix('/run/db')).toBe('ECONNREFUSED');
  expect(unix.bind('/run/db')).toBe('EADDRINUSE');
  unix.unlink('/run/db');
  expect(unix.bind('/run/db')).toBeTypeOf('object');
});

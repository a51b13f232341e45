// @module-tag slow
import { createServer, type Server } from 'node:net';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { PrimaryLocator, SENTINEL_PORT } from '../../../../src/systems/servers/redis-sentinel/locator.ts';
import { REDIS_PORT } from '../../../../src/systems/servers/shared/redis/connection.ts';

/** Each test gets a new address, because a fork in another thread can keep a closed socket open until its exec. */
const node = { id: 'n1', number: 1, address: '', data: '/data', home: '/home' };
let tests = 0;

beforeEach(() => {
  node.address = `127.0.81.${++tests}`;
});

const servers: Server[] = [];

afterEach(async () => {
  await Promise.all(servers.splice(0).map((server) => new Promise((closed) => server.close(closed))));
});

/** A server that gives the same answer to every command. */
async function answering(port: number, ...words: string[]): Promise<void> {
  const answer = `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;
  const server = createServer((socket) =>
    socket.on('data', () => socket.write(answer)).on('error', () => {}),
  );
  servers.push(server);
  await new Promise<void>((listening) => server.listen(port, node.address, listening));
}

test('a server that a sentinel still names, but that is a replica now, is not taken for the primary', async () => {
  await answering(SENTINEL_PORT, node.address, String(REDIS_PORT));
  await answering(REDIS_PORT, 'slave', node.address, String(REDIS_PORT), 'connected', '0');
  await expect(new PrimaryLocator(false).locate(node)).rejects.toThrow('no primary is known');
});

test('a server that says that it is the primary is taken for it', async () => {
  await answering(SENTINEL_PORT, node.address, String(REDIS_PORT));
  await answering(REDIS_PORT, 'master', '0');
  const locator = new PrimaryLocator(false);
  expect((await locator.locate(node)).status).toBe('ready');
  locator.close();
});

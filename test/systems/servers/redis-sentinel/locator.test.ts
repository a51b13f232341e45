// @module-tag slow
import { createServer, type Server } from 'node:net';
import { afterEach, expect, test } from 'vitest';
import { PrimaryLocator, SENTINEL_PORT } from '../../../../src/systems/servers/redis-sentinel/locator.ts';
import { REDIS_PORT } from '../../../../src/systems/servers/shared/redis/connection.ts';

/** An address of this test alone, so that the usual ports are free. */
const ADDRESS = '127.13.7.1';
const NODE = { id: 'n1', number: 1, address: ADDRESS, data: '/data', home: '/home' };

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
  await new Promise<void>((listening) => server.listen(port, ADDRESS, listening));
}

test('a server that a sentinel still names, but that is a replica now, is not taken for the primary', async () => {
  await answering(SENTINEL_PORT, ADDRESS, String(REDIS_PORT));
  await answering(REDIS_PORT, 'slave', ADDRESS, String(REDIS_PORT), 'connected', '0');
  await expect(new PrimaryLocator(false).locate(NODE)).rejects.toThrow('no primary is known');
});

test('a server that says that it is the primary is taken for it', async () => {
  await answering(SENTINEL_PORT, ADDRESS, String(REDIS_PORT));
  await answering(REDIS_PORT, 'master', '0');
  const locator = new PrimaryLocator(false);
  expect((await locator.locate(NODE)).status).toBe('ready');
  locator.close();
});

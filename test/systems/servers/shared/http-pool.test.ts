// @module-tag slow
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { HttpPool } from '../../../../src/systems/servers/shared/http-pool.ts';
import { ResponseParser } from '../../../../src/systems/servers/shared/http-response.ts';

test.each([
  ['a length', 'Content-Length: 5\r\n\r\ncafé'],
  ['chunks', 'Transfer-Encoding: chunked\r\n\r\n2\r\nca\r\n3;x=y\r\nfé\r\n0\r\n\r\n'],
  ['trailers', 'transfer-encoding: chunked\r\n\r\n5\r\ncafé\r\n0\r\nGrpc-Status: 0\r\n\r\n'],
])('a response with %s is complete with its last byte, however it is split', (_, rest) => {
  const bytes = Buffer.from(`HTTP/1.1 503 Unavailable\r\n${rest}`);
  for (let at = 0; at < bytes.length; at++) {
    const parser = new ResponseParser();
    expect(parser.push(bytes.subarray(0, at))).toBeNull();
    expect(parser.end()).toBeNull();
    expect(parser.push(bytes.subarray(at))).toMatchObject({ status: 503, text: 'café' });
  }
});

test('a response without a length ends with its connection', () => {
  const parser = new ResponseParser();
  expect(parser.push(Buffer.from('HTTP/1.0 200 OK\r\n\r\nall'))).toBeNull();
  expect(parser.end()?.text).toBe('all');
});

test('other protocols are rejected', () => {
  expect(() => new ResponseParser().push(Buffer.from('-ERR\r\n\r\n'))).toThrow('unexpected HTTP status line');
});

async function serve(listener: RequestListener) {
  const server = createServer(listener).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const pool = new HttpPool();
  onTestFinished(() => {
    pool.destroy();
    server.close().closeAllConnections();
  });
  return { server, pool, url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` };
}

test('requests in a row share a connection, and concurrent requests do not', async () => {
  const { pool, url } = await serve(async (request, response) => {
    response.setHeader('port', String(request.socket.remotePort));
    response.end(`${request.method} ${request.url} ${await text(request)}`);
  });
  const first = await pool.request(`${url}/a`);
  const [second, third] = await Promise.all([pool.request(`${url}/b`, { é: 1 }), pool.request(`${url}/c`)]);
  expect([first.text, second.text, third.text]).toEqual(['GET /a ', 'POST /b {"é":1}', 'GET /c ']);
  expect(second.headers.port).toBe(first.headers.port);
  expect(third.headers.port).not.toBe(first.headers.port);
});

test('a request whose connection ends is not sent again', async () => {
  let requests = 0;
  const { pool, url } = await serve((request) => {
    requests++;
    request.socket.end();
  });
  await expect(pool.request(`${url}/`, {})).rejects.toMatchObject({ code: 'ECONNRESET' });
  expect(requests).toBe(1);
});

test('destroying the pool ends a pending request, and a closed port refuses the next', async () => {
  const { server, pool, url } = await serve(() => pool.destroy());
  await expect(pool.request(`${url}/`)).rejects.toMatchObject({ code: 'ECONNRESET' });
  server.close();
  await expect(pool.request(`${url}/`)).rejects.toMatchObject({ code: 'ECONNREFUSED' });
});

import { gzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { contentOf, HttpReader } from '../../../src/core/protocols/http/reader.ts';

const bytesOf = (text: string) => Buffer.from(text, 'latin1');

/** Returns the first line and the content of each message, when the text arrives in pieces of the given size. */
function read(text: string, size: number, maxBody = 100) {
  const messages: unknown[] = [];
  const reader = new HttpReader({ onMessage: (one) => messages.push([one.line, contentOf(one)]) }, maxBody);
  for (let i = 0; i < text.length; i += size) reader.push(bytesOf(text.slice(i, i + size)));
  reader.end();
  return messages;
}

describe.each([1, 7, 1_000])('HTTP in pieces of %i bytes', (size) => {
  test('pipelined requests with a length, chunks or no body are separated', () => {
    const text = [
      'POST /a HTTP/1.1\r\nContent-Length: 7\r\n\r\n{"a":1}',
      'PUT /b HTTP/1.1\r\ntransfer-encoding: chunked\r\n\r\n2;x=y\r\nab\r\n1\r\nc\r\n0\r\nTrailer: 1\r\n\r\n',
      'GET /c HTTP/1.1\r\n\r\n',
    ].join('');
    expect(read(text, size)).toEqual([
      ['POST /a HTTP/1.1', { a: 1 }],
      ['PUT /b HTTP/1.1', 'abc'],
      ['GET /c HTTP/1.1', null],
    ]);
  });

  test('interim responses are skipped, and a compressed body may end with the connection', () => {
    const body = gzipSync('[1,2]').toString('latin1');
    const text = `HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 204 None\r\n\r\nHTTP/1.0 200 OK\r\nContent-Encoding: gzip\r\n\r\n${body}`;
    expect(read(text, size)).toEqual([
      ['HTTP/1.1 204 None', null],
      ['HTTP/1.0 200 OK', [1, 2]],
    ]);
  });

  test('a long body is truncated, and other protocols are ignored', () => {
    const long = 'POST / HTTP/1.1\r\nContent-Length: 6\r\n\r\nabcdef';
    expect(read(long, size, 3)).toEqual([['POST / HTTP/1.1', 'abc… (6 bytes)']]);
    expect(read(`\x16\x03\x01${long}`, size)).toEqual([]);
    expect(read(`HTTP/1.1 101 Switching\r\n\r\n${long}`, size)).toEqual([['HTTP/1.1 101 Switching', null]]);
  });
});

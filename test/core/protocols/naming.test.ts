import { expect, test } from 'vitest';
import { requestName, sqlResponseName } from '../../../src/core/protocols/naming-registry.ts';

function postgres(type: string, body: string) {
  const header = Buffer.from(`${type}....`);
  header.writeUInt32BE(Buffer.byteLength(body) + 4, 1);
  return Buffer.concat([header, Buffer.from(body)]);
}

function mysql(sequence: number, body: string) {
  const bytes = Buffer.from(body, 'latin1');
  return Buffer.concat([Buffer.of(bytes.length & 255, bytes.length >> 8, 0, sequence), bytes]);
}

const redis = (...words: string[]) =>
  `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;

test.each([
  ['POST /orders', 'POST /orders?token=secret HTTP/1.1\r\nhost: api\r\n\r\n'],
  ['LPUSH jobs', redis('lpush', 'jobs', '1')],
  ['AUTH', redis('AUTH', 'secret')],
  ['EVALSHA', redis('evalsha', 'abc123', '0')],
  ['COMMIT', postgres('Q', 'COMMIT\0')],
  ['SELECT 1 FROM t', postgres('P', 's1\0SELECT 1\n  FROM t\0\0\0')],
  ['EXECUTE s1', postgres('B', '\0s1\0\0\0')],
  [`SELECT ${'x'.repeat(40)}…`, postgres('Q', `SELECT ${'x'.repeat(2000)}\0`)],
  ['SELECT [31m', postgres('Q', 'SELECT \x1b[31m\0')],
  ['COMMIT', mysql(0, '\x03COMMIT')],
  ['BEGIN', mysql(0, '\x03\0\x01BEGIN')],
  ['EXECUTE 7', mysql(0, '\x17\x07\0\0\0\0\x01\0\0\0')],
  [undefined, postgres('p', 'secret\0')],
  [undefined, mysql(1, '\x03secret login')],
  [undefined, Buffer.from('16030100f4010000f00303', 'hex')],
  [undefined, ''],
])('a request is named %s', (name, data) => {
  expect(requestName(Buffer.from(data))).toBe(name);
});

test.each([
  ['INSERT 0 1', Buffer.concat([postgres('1', ''), postgres('2', ''), postgres('C', 'INSERT 0 1\0')])],
  ['rows', postgres('T', '\0\x01id\0')],
  ['error 40001', postgres('E', 'SERROR\0C40001\0Mcould not serialize\0\0')],
  ['OK', mysql(1, '\0\0\0\x02\0\0\0')],
  ['error 1213', mysql(1, '\xff\xbd\x04#40001')],
  [undefined, Buffer.from('HTTP/1.1 200 OK\r\n')],
])('a response is named %s', (name, data) => {
  expect(sqlResponseName(data)).toBe(name);
});

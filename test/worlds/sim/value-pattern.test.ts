import { expect, test } from 'vitest';
import { ValuePattern } from '../../../src/worlds/sim/trace/value-pattern.ts';

const base64 = (text: string) => Buffer.from(text).toString('base64');
const isIn = (value: string, text: string) => new ValuePattern(value).find(text) !== undefined;

test.each([
  ['17', 'GET /add/17 HTTP/1.1'],
  ['17', '{"index":3,"value":17}'],
  ['17', '[16,17]'],
  ['17', `{"value":"${base64('17')}"}`],
  ['17', '*2\r\n$4\r\nSADD\r\n$2\r\n17\r\n'],
  ['order 17', 'GET /?id=order%2017'],
  ['say "hi"', JSON.stringify({ text: 'say "hi"' })],
  ['grüße', Buffer.from('{"a":"grüße"}').toString('latin1')],
  ...['', 'a', 'ab'].map((before) => ['order-17', base64(`${before}order-17 and more`)]),
])('%s is found in %j', (value, text) => {
  expect(isIn(value, text)).toBe(true);
});

test.each([
  ['17', '[170,217]'],
  ['17', 'Content-Length: 17\r\n'],
  ['17', '{"term":17,"prevIndex":17}'],
  ['17', 'Date: 12:17:00'],
  ['1', 'GET / HTTP/1.1\r\nHost: n1'],
  ['2', '*2\r\n$2\r\nok\r\n'],
  ['order-1', '["order-17"]'],
])('%s is not found in %j', (value, text) => {
  expect(isIn(value, text)).toBe(false);
});

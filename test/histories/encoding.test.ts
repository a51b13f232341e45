import { writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { readHistory } from '../../histories/read.ts';
import { temporaryFolder } from './temporary.ts';

const temporary = temporaryFolder();

const EVENTS = ['é 日本 😀', 'b'].flatMap((value, i) =>
  (['invoke', 'ok'] as const).map((type) => ({ time: i, process: 0, type, f: 'write', value })),
);
const TEXT = EVENTS.map((event) => `${JSON.stringify(event)}\n`).join('');

async function valuesIn(bytes: string | Buffer) {
  writeFileSync(temporary('h.jsonl'), bytes);
  const { history } = await readHistory(temporary('h.jsonl'));
  return Array.from(history.type, (_, i) => history.value(i));
}

test.each([
  ['a byte order mark and CRLF', `\uFEFF${TEXT.replaceAll('\n', '\r\n')}`],
  ['a truncated last character', Buffer.from(`${TEXT}{"value":"日`).subarray(0, -1)],
])('a history may have %s', async (_, bytes) => {
  expect(await valuesIn(bytes)).toEqual(EVENTS.map(({ value }) => value));
});

test('a character may span two chunks of the file', async () => {
  const value = '日'.repeat(300_000);
  expect(await valuesIn(`${JSON.stringify({ ...EVENTS[0], value })}\n`)).toEqual([value]);
});

test.each([
  ['Latin-1', Buffer.concat([Buffer.from(TEXT), Buffer.from('{"value":"café"}\n', 'latin1')])],
  ['UTF-16', Buffer.from(`\uFEFF${TEXT}`, 'utf16le')],
  ['UTF-16 without a byte order mark', Buffer.from('{"value":1}\n', 'utf16le')],
])('a history in %s is rejected', async (_, bytes) => {
  await expect(valuesIn(bytes)).rejects.toThrow(/h\.jsonl: is not UTF-8; save the file as UTF-8$/);
});

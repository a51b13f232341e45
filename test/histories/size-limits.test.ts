// @module-tag slow
import { writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { EdnDecoder } from '../../histories/edn/decoder.ts';
import { HISTORY_FORMATS } from '../../histories/format.ts';
import { readHistory } from '../../histories/read.ts';
import { SizeLimits } from '../../histories/text/size-limits.ts';
import { temporaryFolder } from './temporary.ts';

const path = temporaryFolder();
const MILLION = 'x'.repeat(1e6);

function feed(take: (chunk: string) => void, start: string, chunk: string, count = 600): void {
  take(start);
  for (let i = 0; i < count; i++) take(chunk);
}

test.each(HISTORY_FORMATS.filter((format) => format !== 'edn' && format !== 'porcupine-kv'))(
  '%s names a giant line',
  (format) => {
    const size = new SizeLimits('giant');
    expect(() => feed((chunk) => size.add(chunk, format), '\n\n', MILLION)).toThrow(
      /^giant:3: .*the line is longer than 100 million characters/,
    );
  },
);

test('EDN names a giant operation, even if its lines are short', () => {
  const decoder = new EdnDecoder('giant');
  expect(() => feed((chunk) => decoder.push(chunk), '\n{:value "', `${MILLION}\n`)).toThrow(
    'giant:2: the operation is longer than 100 million characters',
  );
});

test('only formats that are parsed as a whole limit the file', () => {
  const [list, lines] = [new SizeLimits('giant'), new SizeLimits('giant')];
  expect(() => feed((chunk) => list.add(chunk, 'json'), '', `${MILLION}\n`)).toThrow(
    'giant:500: the file is longer than 500 million',
  );
  feed((chunk) => lines.add(chunk, 'jsonl'), '', `${MILLION}\n`);
  expect(lines.line).toBe(601);
});

test('an error quotes only the ends of a long line', async () => {
  writeFileSync(path('long'), `r 1 1\n${MILLION}\n`);
  await expect(readHistory(path('long'), { format: 'awdit', name: 'long' })).rejects.toThrow(
    /^long:2: expected .{100,700}$/,
  );
});

test("Go's printed values may not nest without end", async () => {
  writeFileSync(path('deep'), `\n{ClientId:0 Input:${'['.repeat(100_000)}`);
  await expect(readHistory(path('deep'), { name: 'deep' })).rejects.toThrow(
    'deep:2: values are nested more than 500 deep',
  );
});

test('a string may have millions of escapes', async () => {
  const value = `1234567890123456789${'\\"'.repeat(3e6)}\\`;
  writeFileSync(path('escapes'), JSON.stringify([{ process: 0, type: 'invoke', f: 'write', value }]));
  expect((await readHistory(path('escapes'))).history.length).toBe(1);
});

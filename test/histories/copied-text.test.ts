import { writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { readHistory } from '../../histories/read.ts';
import { temporaryFolder } from './temporary.ts';

const path = temporaryFolder();

async function read(text: string, name: string) {
  writeFileSync(path(name), text);
  const { history, warnings } = await readHistory(path(name));
  return { events: history.length, warnings: warnings.map(({ message }) => message).join('\n') };
}

const FILES: Readonly<Record<string, string>> = {
  'h.jsonl': '{"process":0,"type":"invoke","f":"read"}\n{"process":0,"type":"ok","f":"read","value":1}\n',
  'h.json': '[{"process":0,"type":"invoke","f":"read"},\n {"process":0,"type":"ok","f":"read","value":1}]\n',
  'h.edn': '{:process 0 :type :invoke :f :read}\n{:process 0 :type :ok :f :read :value 1}\n',
  'history.txt': '0\t:invoke\t:read\tnil\n0\t:ok\t:read\t1\n',
  'awdit.txt': 'r 0 1\n---\nr 0 1\n',
};

test.each(Object.entries(FILES))('%s may have a title, a fence, and other line ends', async (name, text) => {
  const blank = 'Run of 3 March\n\n';
  for (const copied of [blank + text, `\`\`\`edn\n${text}\`\`\`\n`]) {
    expect(await read(copied, name), copied).toEqual({
      events: 2,
      warnings: expect.stringContaining('the history begins at line'),
    });
  }
  for (const end of ['\r', '\r\n'])
    expect((await read(text.replaceAll('\n', end), name)).events, end).toBe(2);
  expect((await read(text, name)).warnings).not.toContain('the history begins at line');
});

test('a first event that is damaged is no title', async () => {
  await expect(read(FILES['h.jsonl']!.slice(1), 'h.jsonl')).rejects.toThrow(/h\.jsonl:1: this is not JSON/);
});

// @module-tag slow
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { readHistory } from '../../histories/read.ts';
import { temporaryFolder } from './temporary.ts';

const path = temporaryFolder();
const WRITER = fileURLToPath(new URL('dying-writer.ts', import.meta.url));

const TRUNCATED_LINE = expect.stringContaining('the last line is truncated');
const TRUNCATED_GZIP = expect.stringContaining('the gzip data ends early');

test.each([
  ['before', 'killed.jsonl', 1000, []],
  ['halfway through', 'killed.jsonl', 1000, [TRUNCATED_LINE]],
  ['one byte before the end of', 'killed.jsonl', 1001, []],
  ['before', 'killed.jsonl.gz', 1000, []],
  ['halfway through', 'killed.jsonl.gz', 1000, [TRUNCATED_GZIP, TRUNCATED_LINE]],
  ['one byte before the end of', 'killed.jsonl.gz', 1001, [TRUNCATED_GZIP]],
])(
  'a process killed %s a write to %s loses nothing that it had flushed',
  async (moment, name, length, expected) => {
    const { signal, stderr } = spawnSync(process.execPath, ['--import', 'tsx', WRITER, path(name), moment]);
    expect(signal, String(stderr)).toBe('SIGKILL');
    const { history, warnings } = await readHistory(path(name), { processes: 'any' });
    expect(history.length).toBe(length);
    for (let i = 0; i < 1000; i++) expect(history.value(i)).toBe(`value ${i}`);
    expect(warnings.map(({ message }) => message).sort()).toEqual(expected);
  },
);

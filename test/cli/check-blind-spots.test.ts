import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../histories/temporary.ts';
import { momus } from './momus.ts';

const temporary = temporaryFolder();

/** Writes the history of a register with one `cas` of this outcome. */
function historyAt(file: string, cas: 'ok' | 'fail'): string {
  const operations = [
    ['write', 1, 'ok', 1],
    ['cas', cas === 'ok' ? [1, 1] : [2, 3], cas, cas === 'ok' ? [1, 1] : [2, 3]],
    ['read', null, 'ok', 1],
  ];
  const events = operations.flatMap(([f, value, type, result]) => [
    { process: 0, type: 'invoke', f, value },
    { process: 0, type, f, value: result },
  ]);
  writeFileSync(file, events.map((event) => `${JSON.stringify(event)}\n`).join(''));
  return file;
}

test.each([
  [[], 2],
  [['--accept', 'never-succeeded:cas=they all conflict'], 0],
  [['--accept', 'nothing-checked=a short history'], 0],
  [['--accept', 'never-suceeded=a typo'], 64],
])('a history in which a function never succeeded, with %j, exits with %i', async (flags, code) => {
  expect(await momus('check', historyAt(temporary('failed.jsonl'), 'fail'), ...flags)).toMatchObject({
    code,
  });
});

test.each([
  ['ok', 0],
  ['fail', 2],
] as const)(
  'the keys of a Jepsen run count together: another key with %s exits with %i',
  async (cas, code) => {
    const run = temporary(cas);
    for (const [key, outcome] of (['fail', cas, 'fail'] as const).entries()) {
      mkdirSync(join(run, 'independent', String(key)), { recursive: true });
      historyAt(join(run, 'independent', String(key), 'history.jsonl'), outcome);
    }
    expect(await momus('check', run)).toMatchObject({ code });
  },
);

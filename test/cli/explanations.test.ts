// @module-tag slow
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../histories/temporary.ts';
import { keepThreads } from './keep-threads.ts';
import { momus } from './momus.ts';

keepThreads();

const temporary = temporaryFolder();
const FAILING = [
  'lamport-clock',
  '--bug',
  'missing-max',
  '--time-limit',
  '1s',
  '--settle',
  '1s',
  '--seed',
  '1',
];
const RUN = 'lamport-clock-missing-max-1';

test('--bail stops at the first failure', async () => {
  const { code, out } = await momus(
    'test',
    ...FAILING,
    '--runs',
    '500',
    '--bail',
    '--threads',
    '1',
    '--store',
    temporary('bail'),
  );
  expect(code).toBe(1);
  expect(out).toContain('stopped after 1 of 500 runs: ✗ 1 invalid');
});

test('a repeated run is stored once, and a different run with its name is kept too', async () => {
  const store = temporary('repeated');
  await momus('test', ...FAILING, '--store', store);
  expect((await momus('test', ...FAILING, '--store', store)).out).toMatch(new RegExp(`replay ${RUN} `));
  expect(readdirSync(join(store, 'runs'))).toEqual([RUN]);
  await momus('test', ...FAILING, '--rate', '20', '--store', store);
  expect(readdirSync(join(store, 'runs')).sort()).toEqual([RUN, `${RUN}-2`]);
});

test('commands keep what they have when their budget is spent', async () => {
  const store = ['--store', temporary('budget')];
  await momus('test', ...FAILING, ...store);
  const saved = await momus('save', RUN, temporary('saved'), '--budget', '0', ...store);
  expect(saved.out).toMatch(/it fails in \d+ of \d+ runs/);

  const why = await momus('why', RUN, '--budget', '0', '--no-report', ...store);
  expect(why.out).toContain('The search was stopped early');
  expect(existsSync(join(store[1]!, 'runs', RUN, 'why.json'))).toBe(true);

  const file = temporary('small.yaml');
  const shrunk = await momus('shrink', RUN, '--budget', '0', '--to', file, ...store);
  expect(shrunk.code).toBe(1);
  expect(readFileSync(file, 'utf8')).toContain('# not yet the smallest test');
});

// @module-tag slow
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../histories/temporary.ts';
import { ROOT } from '../source-files.ts';

const temporary = temporaryFolder();

/** Adds of all sorts of amounts that were never answered: any of them may be in the sum. */
const RUN = [
  ...['test', 'state-machine-replication', '--workload', 'counter:max-amount=1000000,decrements=0.5'],
  ...['--concurrency', '60', '--rate', '500', '--timeout', '300ms', '--nemesis', 'partition', '--seed', '3'],
];

const momus = (megabytes: number, ...args: readonly string[]) =>
  execa(process.execPath, [join(ROOT, 'dist/src/cli/main.js'), ...args, '--store', temporary('store')], {
    reject: false,
    env: { NO_COLOR: '1', NODE_OPTIONS: `--max-old-space-size=${megabytes}` },
  });

test('a run whose check needs more memory than there is is kept, and unknown; the other checkers judge it', async () => {
  const { exitCode, stdout } = await momus(24, ...RUN, '--time-limit', '3s');
  expect(stdout).toMatch(
    /\? linearizable\n +it ran out of memory while checking the [\d,]+ events; give node more/,
  );
  expect(stdout).toContain('✓ counter');
  expect(exitCode).toBe(2);
  const [folder] = /\S*runs\S+/.exec(stdout)!;
  const events = readFileSync(join(folder, 'history.jsonl'), 'utf8').trim().split('\n').length;
  expect(stdout).toContain(`the ${events.toLocaleString('en-US')} events`);
  expect(JSON.parse(readFileSync(join(folder, 'verdict.json'), 'utf8')).valid).toBe('unknown');
}, 120_000);

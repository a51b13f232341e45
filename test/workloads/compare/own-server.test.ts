// @module-tag slow
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { removeTree } from '../../../src/core/runtime/remove.ts';
import { keepThreads } from '../../cli/keep-threads.ts';
import { momus } from '../../cli/momus.ts';

keepThreads();

const SYSTEM = join(import.meta.dirname, 'system.mjs');
const directory = mkdtempSync(join(tmpdir(), 'momus-compare-'));
afterAll(() => removeTree(directory));

async function run(bug: string, ...flags: string[]) {
  const store = join(directory, bug);
  const common = [
    '--workload',
    'compare:commands=.',
    '--param',
    `bug=${bug}`,
    '--seed',
    '1',
    '--store',
    store,
  ];
  const { code, out, err } = await momus('test', SYSTEM, ...common, '--threads', '1', ...flags);
  return { code, out: `${out}${err}`.replace(/\s+/g, ' ') };
}

test('a correct server passes although kills leave indeterminate requests', async () => {
  const { code, out } = await run(
    'none',
    '--nemesis',
    'kill:interval=200ms,duration=50ms',
    '--time-limit',
    '2s',
  );
  expect(out).toMatch(
    /3 of 3 commands succeeded \d+ responses and \d+ dumps equal those of the reference node/,
  );
  expect(out).toMatch(/ [1-9]\d* unknown/);
  expect(out).not.toContain('blind spot');
  expect(code).toBe(0);
});

test('a command that is not replicated makes the replicas unequal', async () => {
  const { out } = await run('unreplicated', '--nemesis', 'none', '--nodes', '2', '--concurrency', '2');
  expect(out).toContain('✗ unequal-replicas');
});

test('a command that is not logged is found by the restart', async () => {
  const { out } = await run('unlogged', '--nemesis', 'none', '--time-limit', '400ms');
  expect(out).toContain('✗ changed-by-restart');
});

test('a dump that never works gives no verdict, and names its error', async () => {
  const { code, out } = await run('no-dump', '--nemesis', 'none', '--time-limit', '100ms');
  expect(out).toContain('not implemented');
  expect(code).toBe(2);
});

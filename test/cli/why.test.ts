// @module-tag slow
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../histories/temporary.ts';
import { keepThreads } from './keep-threads.ts';
import { momus } from './momus.ts';

keepThreads();

const temporary = temporaryFolder();

test('the fault that made a failure inevitable is named, kept beside the run, and shown', async () => {
  const store = temporary('store');
  const run = 'raft-two-membership-changes-2';
  const bug = ['--bug', 'two-membership-changes', '--time-limit', '5s', '--seed', '2'];
  const { out: tested } = await momus('test', 'raft', ...bug, '--store', store);
  expect(tested).toContain(`why  momus why ${run}`);

  const { code, out } = await momus('why', run, '--no-report', '--store', store);
  expect(code).toBe(1);
  expect(out).toMatch(/^At 2\.385 s the network was cut: n1 n2 n3 \| n4 n5\./);
  const kept = JSON.parse(readFileSync(join(store, 'runs', run, 'why.json'), 'utf8'));
  expect(kept).toMatchObject({ answer: 'moment', event: { what: 'fault' } });
  expect(kept.before.failed / kept.before.runs).toBeLessThan(0.5);
  expect(kept.after.failed / kept.after.runs).toBeGreaterThan(0.5);

  const { formatVersion, ...why } = kept;
  expect(JSON.parse((await momus('show', run, '--json', '--store', store)).out).why).toEqual(why);
  expect((await momus('show', run, '--store', store)).out).toContain(out.split('\n')[0]!);
});

test('a run without a failure is refused', async () => {
  const store = temporary('store');
  await momus('test', 'raft', '--seed', '1', '--time-limit', '2s', '--store', store);
  const { code, err } = await momus('why', 'raft-1', '--store', store);
  expect(code).toBe(64);
  expect(err).toContain('there is no failure');
});

// @module-tag slow
// @module-tag serial
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { realTimeRuns } from '../../../src/search/regress/real-time.ts';
import { whyNoLinuxWorld } from '../../../src/worlds/local/support.ts';
import { inShell, storedRun } from '../../cli/in-shell.ts';
import { registerProject } from '../../run/own-system/register-server.ts';

test('the runs in real time end with the confidence, or with the budget', () => {
  expect(realTimeRuns({ failed: 20, runs: 20 }, 1_000)).toBe(3);
  expect(realTimeRuns({ failed: 1, runs: 20 }, 10_000)).toBe(30);
  expect(realTimeRuns(undefined, 1_000)).toBe(20);
  expect(realTimeRuns(undefined, 100_000)).toBe(1);
});

test.runIf(whyNoLinuxWorld() === undefined)(
  'save measures a failure in real time, and regress repeats its test',
  { tags: ['needs-tun'] },
  async () => {
    const folder = registerProject('early', "export const early = { SYNC: 'off' };");
    const flags = '--world linux --disk plain --nemesis none --time-limit 1s --rate 50'.split(' ');
    expect(await inShell(folder, {}, 'test', './store.mjs', ...flags)).toMatchObject({ code: 1 });
    const { id } = storedRun(folder);
    await inShell(folder, {}, 'save', id, 'saved', '--runs', '2');
    expect(readFileSync(join(folder, `saved/${id}.yaml`), 'utf8')).toMatch(/failed: 2\s+runs: 2/);
    writeFileSync(join(folder, 'config.mjs'), 'export const early = {};');
    expect(await inShell(folder, {}, 'regress', 'saved', '--runs', '2')).toMatchObject({
      code: 0,
      text: expect.stringMatching(/no violation in [23] runs; \d+% confidence/),
    });
  },
);

// @module-tag slow
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Chunk, RunReport } from '../../../src/search/campaign/chunk.ts';
import { StoppedRuns } from '../../../src/search/campaign/stopped-runs.ts';
import { inShell } from '../../cli/in-shell.ts';
import { project } from '../../worlds/node/project.ts';

test('a stopped run is listed, and is a failure if it has stalled for longer than runs of its test take', () => {
  const stopped = new StoppedRuns();
  stopped.noteFinished({ line: { testId: 'a', valid: true }, took: 5_000 } as RunReport);
  const add = (seed: number, cpuTime: number, isOverdue = true) =>
    stopped.add(
      { testId: 'a' } as Chunk,
      { state: 'stopped', seed, run: undefined, stall: { cpuTime, error: 'loops' } },
      isOverdue,
    );
  expect([add(1, 4_000), add(2, 6_000, false)]).toEqual([[], []]);
  expect(add(3, 6_000)).toMatchObject([{ line: { seed: 3, valid: 'crashed', kinds: ['loops'] } }]);
  expect(stopped.all.map(({ seed }) => seed)).toEqual([1, 2]);
});

test('a campaign whose first run never yields ends, and stores that run as a finding', async () => {
  const folder = project({
    'api.mjs': 'for (;;);',
    'api.test.mjs': `import { test } from 'momus/test';\ntest('starts', ({ host }) => host('api').start('api.mjs'));`,
  });
  writeFileSync(
    join(folder, 'c.yaml'),
    `systems: [${join(folder, 'api.test.mjs')}]\nseeds: [7]\nstop: { time: 1s }\n`,
  );
  const { code, text } = await inShell(folder, {}, 'campaign', 'c.yaml', '--no-report');
  expect(text).toContain('a program on host api never yields');
  expect(text).toMatch(/replay api\.test-starts-7/);
  expect(text).toContain('stopped at the time limit');
  // A second notice means that the campaign has waited for the watchdog, and then started the loop again.
  expect(text.match(/no progress for 10 s/g) ?? []).not.toHaveLength(2);
  expect(code).not.toBe(0);
});

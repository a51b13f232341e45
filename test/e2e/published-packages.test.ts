// @module-tag slow
// @module-tag e2e
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, test } from 'vitest';
import { nightlyUnless } from '../suite/tags.ts';
import type { Anomaly } from './anomaly.ts';
import { type Project, pinned, projects } from './project.ts';

const { installed } = projects();
const files = readdirSync(join(import.meta.dirname, 'packages'));
const UNTIL_FOUND = '--bail --threads 1 --no-report';
const BUGS: Readonly<Record<string, Anomaly>> = {
  'postgres.fails.mjs': 'out-of-bounds',
  'tinybase.fails.mjs': { kind: 'failed', text: 'deep-equal' },
};
/** The nightly tier runs the other files. */
const ON_COMMIT = ['bullmq.test.mjs', 'express.test.mjs', 'ws.test.mjs'];
let project: Project;

beforeAll(async () => {
  project = installed().subdirectory('packages');
  project.copy('test/e2e/packages', '.');
  await project.install(...(process.env.MOMUS_TEST_MODE === 'nightly' ? [] : ['--omit=dev']));
});

for (const file of files.filter((file) => file.endsWith('.test.mjs')))
  test(`${file} passes in the simulator`, nightlyUnless(ON_COMMIT.includes(file)), async () => {
    await project.momus(`test ./${file} --world sim --runs 1`);
  });

for (const file of files.filter((file) => file.endsWith('.fails.mjs')))
  test(`${file} finds its bug`, nightlyUnless(ON_COMMIT.includes(file)), async () => {
    await project.violation(`test ./${file} --world sim --runs 4 ${UNTIL_FOUND}`, BUGS[file]!);
  });

test('the simulated Redis responds as the real one does', async () => {
  await project.run('node redis/compare.mjs');
});

test('a power loss undoes writes that antietcd has acknowledged', { tags: ['nightly'] }, async () => {
  const own = installed();
  await own.install(pinned('antietcd'));
  // Seed 4 is the first that shows it.
  await own.violation(
    `test antietcd --world sim --nodes 3 --nemesis disk:kinds=lose-unsynced,targets=all --time-limit 5s --seed 4 --runs 8 ${UNTIL_FOUND}`,
    'lost',
  );
});

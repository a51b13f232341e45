// @module-tag slow
// @module-tag e2e
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, test } from 'vitest';
import type { Anomaly } from './anomaly.ts';
import { type Project, pinned, projects, TARBALL } from './project.ts';

const { empty, installed } = projects();
const files = readdirSync(join(import.meta.dirname, 'packages'));
const UNTIL_FOUND = '--bail --threads 1 --no-report';
const BUGS: Readonly<Record<string, Anomaly>> = {
  'postgres.fails.mjs': 'out-of-bounds',
  'tinybase.fails.mjs': { kind: 'failed', text: 'deep-equal' },
};
let project: Project;

beforeAll(async () => {
  project = empty();
  project.copy('test/e2e/packages', '.');
  await project.install(TARBALL);
});

test.each(files.filter((file) => file.endsWith('.test.mjs')))('%s passes in the simulator', async (file) => {
  await project.momus(`test ./${file} --world sim --runs 1`);
});

test.each(files.filter((file) => file.endsWith('.fails.mjs')))('%s finds its bug', async (file) => {
  await project.violation(`test ./${file} --world sim --runs 4 ${UNTIL_FOUND}`, BUGS[file]!);
});

test('the simulated Redis responds as the real one does', async () => {
  await project.run('node redis/compare.mjs');
});

test('a power loss undoes writes that antietcd has acknowledged', async () => {
  const own = installed();
  await own.install(pinned('antietcd'));
  // Seed 4 is the first that shows it.
  await own.violation(
    `test antietcd --world sim --nodes 3 --nemesis disk:kinds=lose-unsynced,targets=all --time-limit 5s --seed 4 --runs 8 ${UNTIL_FOUND}`,
    'lost',
  );
});

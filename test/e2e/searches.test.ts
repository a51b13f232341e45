// @module-tag slow
// @module-tag e2e
// @module-tag randomized
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'vitest';
import { EFFORT } from '../effort.ts';
import { ROOT } from '../source-files.ts';
import { Project, projects } from './project.ts';

const { installed } = projects();

/** The cases of found/ that need nothing but the simulator. */
const QUICK = ['.', 'servers']
  .flatMap((parent) => readdirSync(join(ROOT, 'found', parent)).map((name) => join(parent, name)))
  .filter((name) => {
    const manifest = join(ROOT, 'found', name, 'package.json');
    return existsSync(manifest) && JSON.parse(readFileSync(manifest, 'utf8')).quick;
  });

test('the built-in campaign passes every correct system and finds every seeded bug', {
  timeout: 3_600_000,
}, async () => {
  await installed().momus(`campaign --seeds ${EFFORT}`);
});

// The first case downloads the packages of all cases.
test.for(QUICK)('found/%s is found again, and its control passes', { tags: ['nightly'] }, async (name) => {
  await new Project(ROOT).run(`node found/run.mjs ${name} --controls 5`);
});

// @module-tag slow
// @module-tag e2e
// @module-tag randomized
import { existsSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { worldsOf } from '../../src/core/world/system.ts';
import { registry } from '../../src/run/registry.ts';
import { EFFORT } from '../effort.ts';
import { readmeCases } from '../readme-cases.ts';
import { ROOT } from '../source-files.ts';
import { MICROMAMBA, TRACING } from '../suite/requirements.ts';
import { Project, projects } from './project.ts';

const { installed } = projects();

/** The cases of found/ that need nothing but the simulator. */
const QUICK = ['.', 'servers']
  .flatMap((parent) => readdirSync(join(ROOT, 'found', parent)).map((name) => join(parent, name)))
  .filter((name) => {
    const manifest = join(ROOT, 'found', name, 'package.json');
    return existsSync(manifest) && JSON.parse(readFileSync(manifest, 'utf8')).quick;
  });

test('every seeded bug fails under its recorded seed', async () => {
  const seeds = parse(readFileSync(join(import.meta.dirname, 'failing-seeds.yaml'), 'utf8'));
  const simulated = Object.values(registry.systems).filter((system) => worldsOf(system)[0] === 'sim');
  const bugs = simulated.flatMap(({ name, bugs }) => Object.keys(bugs).map((bug) => [name, bug] as const));
  expect(bugs.filter(([system, bug]) => seeds[system]?.[bug] === undefined)).toEqual([]);
  const project = installed();
  mkdirSync(join(project.directory, 'bugs'));
  for (const [system, bug] of bugs) {
    const { seed, timeLimit } = seeds[system][bug];
    // The nightly tier uses the default time limit.
    const spec = { system, bugs: [bug], seed, failFast: true, ...(EFFORT === 1 && { timeLimit }) };
    project.write(`bugs/${system}-${bug}.yaml`, JSON.stringify(spec));
  }
  const lines = (await project.momus('regress bugs --known --json')).split('\n');
  expect(lines.map((line) => JSON.parse(line).state)).toEqual(bugs.map(() => 'passed'));
});

test('the built-in campaign passes every correct system and finds every seeded bug', {
  tags: ['nightly'],
  timeout: 3_600_000,
}, async () => {
  await installed().momus(`campaign --seeds ${EFFORT}`);
});

// The first case downloads the packages of all cases.
test.for(QUICK)('found/%s is found again, and its control passes', { tags: ['nightly'] }, async (name) => {
  await new Project(ROOT).run(`node found/run.mjs ${name} --controls 2`);
});

test.runIf(TRACING.isMet() && MICROMAMBA.isMet()).for(readmeCases())(
  "the README's bug found/%s is found again, and its control passes",
  { tags: ['nightly'], timeout: 3_600_000 },
  async (name) => {
    await new Project(ROOT).run(`node found/run.mjs ${name} --controls 1 --threads 1`);
  },
);

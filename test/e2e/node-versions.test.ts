// @module-tag slow
// @module-tag e2e
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { ROOT } from '../source-files.ts';
import { MICROMAMBA } from '../suite/requirements.ts';
import { TESTED_NODES } from './node-versions.ts';
import { Project, projects, TARBALL } from './project.ts';

const { empty, installed } = projects();

/** Golden fingerprints, and programs that must behave in the simulator as they do on the real Node. */
const COMPARISONS = [
  'test/run/campaign/golden.test.ts',
  'test/worlds/hosts/functions-on-hosts.test.ts',
  'test/worlds/node/as-real',
];
const REMOVAL = ['test/core/runtime/remove.test.ts', 'test/worlds/traced/disk.test.ts'];
const FORKING = ['test/run/snapshots/function-tests.test.ts'];

describe.runIf(MICROMAMBA.isMet())('other versions of Node', () => {
  test(`Node ${TESTED_NODES.oldest} runs a test of a service`, async () => {
    const project = await onNode(TESTED_NODES.oldest, installed());
    await project.momus('init service');
    await project.violation('test ./shop.test.mjs --runs 2 --no-report');
  });

  // Each version is a large download, so only one is compared on every commit.
  for (const version of TESTED_NODES.others)
    test(`Node ${version} gives the same fingerprints`, {
      tags: version === '24.3' ? [] : ['nightly'],
    }, async () => {
      const checkout = await onNode(version, new Project(ROOT));
      await checkout.run([
        'vitest',
        'run',
        '--maxWorkers=1',
        ...COMPARISONS,
        ...(version === '24.3' ? REMOVAL : []),
        ...(version === '26' ? FORKING : []),
      ]);
    });

  test('Node 22 runs simulations in vitest 5', { tags: ['nightly'] }, async () => {
    const project = await onNode('22', empty());
    await project.install('vitest@5');
    await project.install(TARBALL);
    project.copy('test/e2e/vitest/register.example.ts', 'register.test.ts');
    expect(await project.run('vitest run --root .')).toMatch(/Tests +2 passed/);
  });
});

const environments = installed();

/** The project with this version of Node first on the PATH. */
async function onNode(version: string, project: Project): Promise<Project> {
  const prefix = join(environments.directory, version);
  if (!existsSync(prefix))
    await environments.run([
      'micromamba',
      'create',
      '-q',
      '-y',
      '-p',
      prefix,
      '-c',
      'conda-forge',
      `nodejs=${version}`,
    ]);
  const changed = project.with({ PATH: join(prefix, 'bin') + delimiter + process.env.PATH });
  expect(`${await changed.run('node --version')}.`).toContain(`v${version}.`);
  return changed;
}

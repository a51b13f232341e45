import { join } from 'node:path';
import { expect, test } from 'vitest';
import { COMMON_PROGRAMS, programsIn } from '../../../src/cli/container/programs.ts';
import { locateMomus, projectAround } from '../../../src/cli/container/projects.ts';
import { temporaryFolder } from '../../histories/temporary.ts';
import { withFiles } from './stand-in-engine.ts';

const temporary = temporaryFolder();

const WITH_PG = { dependencies: { pg: '8' } };

test('a workspace belongs to the project above it, and each of its node_modules is hidden', () => {
  const root = withFiles(temporary('mono'), {
    'package.json': { workspaces: ['packages/*'], devDependencies: { momus: 'file:../momus.tgz' } },
    '../momus.tgz': '',
    'package-lock.json': {},
    'packages/api/package.json': WITH_PG,
    'packages/api/node_modules/pg/package.json': {},
    'other/package.json': WITH_PG,
    'other/package-lock.json': {},
    'other/node_modules/pg/package.json': {},
  });
  expect(projectAround(join(root, 'packages', 'api'))).toMatchObject({
    root,
    moduleDirectories: [join(root, 'node_modules'), join(root, 'packages', 'api', 'node_modules')],
    local: [temporary('momus.tgz')],
  });
  expect(projectAround(join(root, 'other'))?.root).toBe(join(root, 'other'));
});

test.each([
  ['package-lock.json', 'npm ci'],
  ['pnpm-lock.yaml', 'npx --yes pnpm@9.1.0 '],
  ['yarn.lock', 'npx --yes yarn@1 install --frozen-lockfile'],
  ['none', 'npm install --no-package-lock'],
])('with the lockfile %s packages come by %s', (lockfile, command) => {
  const manifest = { ...WITH_PG, packageManager: 'pnpm@9.1.0+sha512.abc' };
  const root = withFiles(temporary(`with-${lockfile}`), { 'package.json': manifest, [lockfile]: '' });
  expect(projectAround(root)?.install.join(' ')).toContain(command);
});

test.each([
  [
    { 'package.json': { momus: { container: { packages: ['a; rm x'] } } } },
    'momus.container.packages.0: is not a valid Debian package name',
  ],
  [
    { 'package.json': { momus: { container: { image: 'a\nRUN b' } } } },
    'momus.container.image: is not a valid image name',
  ],
  [{ 'package.json': '{' }, "package.json: can't be read"],
  [{ 'package.json': WITH_PG, 'yarn.lock': '__metadata:\n' }, 'Yarn 2 or later'],
])('project %# is refused with its mistake', (files, words) => {
  const root = withFiles(temporary(`wrong-${words.length}`), files);
  expect(() => projectAround(root)).toThrow(words);
});

test('Momus comes with the project that has installed it, or else is a project of its own', () => {
  const root = withFiles(temporary('places'), {
    'shop/package.json': { devDependencies: { momus: '1' } },
    'shop/node_modules/momus/package.json': WITH_PG,
    'lib/node_modules/momus/package.json': WITH_PG,
  });
  expect(locateMomus(join(root, 'shop', 'node_modules', 'momus')).project.root).toBe(join(root, 'shop'));
  const global = join(root, 'lib', 'node_modules', 'momus');
  expect(locateMomus(global).project).toMatchObject({
    root: global,
    install: expect.arrayContaining(['--omit=dev']),
  });
});

test('real programs are found in a test and in what it imports, but not in comments', () => {
  const root = withFiles(temporary('programs'), {
    'a.test.ts': [
      "import { setUp } from './set-up.js';",
      "// host('a').start('ruby')",
      "host('a').start('api.mjs'); db.run('SELECT 1'); host('b').run(`./client`); host('c').run('./tool'); host('d').start('./cli');",
    ].join('\n'),
    'set-up.ts': 'import "./a.test.ts"; await compose("compose.yaml"); host("e").run(\n"java", "Client");',
    'api.mjs': '',
    client: '\x7fELF',
    tool: '#!/usr/bin/env python3\n',
    cli: '#!/usr/bin/env node\n',
  });
  expect(programsIn(join(root, 'a.test.ts'), COMMON_PROGRAMS)).toEqual([
    { name: './client', package: undefined },
    { name: './tool', package: 'python3' },
    { name: 'container images', package: undefined },
    { name: 'java', package: 'default-jre-headless' },
  ]);
});

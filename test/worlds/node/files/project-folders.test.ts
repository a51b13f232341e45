// @module-tag slow
// @module-tag node-internals
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { HostFolder } from '../../../../src/worlds/node/files/host-folder.ts';
import { hostFoldersOf } from '../../../../src/worlds/node/files/project-folders.ts';
import { project } from '../project.ts';

test('programs see the packages that their workspace links, and what those link', () => {
  const root = project({
    'package.json': '{}',
    'packages/app/package.json': '{}',
    'packages/app/app.test.mjs': '',
    'packages/lib/package.json': '{}',
    'packages/deep/package.json': '{}',
    'packages/other/package.json': '{}',
  });
  const link = (from: string, to: string) => {
    mkdirSync(join(root, from, '..'), { recursive: true });
    symlinkSync(join(root, to), join(root, from));
  };
  link('node_modules/@my/lib', 'packages/lib');
  link('packages/lib/node_modules/deep', 'packages/deep');
  link('packages/deep/node_modules/lib', 'packages/lib');
  link('node_modules/gone', 'packages/gone');

  const folders = hostFoldersOf(join(root, 'packages/app/app.test.mjs')).map(({ path }) => path);
  expect(folders.filter((path) => path.startsWith(root)).sort()).toEqual(
    ['node_modules', 'packages/app', 'packages/deep', 'packages/lib'].map((path) => join(root, path)),
  );
});

test('a file that is edited after it was listed has its new size in the next run', () => {
  const folder = new HostFolder(project({ 'a.mjs': '1' }));
  const size = () => folder.list(folder.path).find(({ name }) => name === 'a.mjs')?.size;
  expect(size()).toBe(1);
  writeFileSync(join(folder.path, 'a.mjs'), '123');
  expect([folder.catchUp(), size()]).toEqual([true, 3]);
});

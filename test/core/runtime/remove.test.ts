import { readdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { removeFile, removeTree } from '../../../src/core/runtime/remove.ts';
import { project } from '../../worlds/node/project.ts';

test.each([removeFile, removeTree])('%o removes a link and leaves its target', (remove) => {
  const folder = project({ 'kept/file': '' });
  const targets = { directory: 'kept', file: 'kept/file', dangling: 'nowhere', loop: 'loop' };
  for (const [name, target] of Object.entries(targets)) {
    symlinkSync(target, join(folder, name));
    remove(join(folder, name));
  }
  remove(join(folder, 'absent'));
  remove(join(folder, 'kept/file/absent'));
  expect(readdirSync(folder, { recursive: true })).toEqual(['kept', 'kept/file']);
});

test('only removeTree removes a directory, and follows no link in it', () => {
  const folder = project({ 'kept/file': '', 'gone/inner/file': '' });
  symlinkSync('../kept', join(folder, 'gone/link'));
  symlinkSync('nowhere', join(folder, 'gone/dangling'));
  expect(() => removeFile(join(folder, 'gone'))).toThrow();
  removeTree(join(folder, 'gone'));
  expect(readdirSync(folder, { recursive: true })).toEqual(['kept', 'kept/file']);
});

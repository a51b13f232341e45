// @module-tag slow
import { delimiter, join, resolve } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import { testSearchPath } from '../../../src/worlds/hosts/installed-programs/test-path.ts';
import { project } from '../node/project.ts';

afterEach(() => vi.unstubAllEnvs());

test('the PATH comes first, as in a shell, and then the commands of packages, the nearest first', () => {
  const folder = project({ 'node_modules/.bin/a': '', 'app/node_modules/.bin/a': '', 'app/test/a': '' });
  vi.stubEnv('PATH', ['/opt/tools/bin', 'bin', '/home/ann/env/bin'].join(delimiter));
  const path = testSearchPath(join(folder, 'app/test'));
  expect(path.slice(0, 3)).toEqual(['/opt/tools/bin', resolve('bin'), '/home/ann/env/bin']);
  expect(path.filter((one) => one.startsWith(folder))).toEqual(
    ['app/node_modules/.bin', 'node_modules/.bin'].map((one) => join(folder, one)),
  );
});

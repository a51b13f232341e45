// @module-tag slow
import { delimiter, dirname, join, resolve } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import { formerPathOfTests, testSearchPath } from '../../../src/worlds/hosts/installed-programs/test-path.ts';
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

test.each(['VIRTUAL_ENV', 'CONDA_PREFIX'])(
  'in runs of 0.2.0, only an environment that %s names comes before the directory of Node',
  (name) => {
    vi.stubEnv('VIRTUAL_ENV', undefined);
    vi.stubEnv('CONDA_PREFIX', undefined);
    vi.stubEnv('PATH', ['/opt/tools/bin', '/home/ann/env/bin'].join(delimiter));
    const node = dirname(process.execPath);
    expect(formerPathOfTests().slice(0, 3)).toEqual([node, '/opt/tools/bin', '/home/ann/env/bin']);
    vi.stubEnv(name, '/home/ann/env');
    expect(formerPathOfTests().slice(0, 3)).toEqual(['/home/ann/env/bin', node, '/opt/tools/bin']);
  },
);

import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { rethrowLibcError, withoutLibrary } from '../../../src/core/errors/without-library.ts';
import { KOFFI } from '../../../src/core/runtime/koffi.ts';
import { project } from '../../worlds/node/project.ts';

/** What a program meets that loads this package from a folder. */
function errorIn(folder: string, name: string): unknown {
  try {
    createRequire(join(folder, 'main.js'))(name);
  } catch (error) {
    return error;
  }
  throw new Error(`${name} was found`);
}

test('an installation without the package that calls the C library says which one is missing, and why', () => {
  const why = withoutLibrary(errorIn(project({}), KOFFI));
  expect(why).toContain(KOFFI);
  expect(why).toContain('--omit=optional');
});

test('Momus brings that package for every machine for which there is one', () => {
  const require = createRequire(import.meta.url);
  const { optionalDependencies } = JSON.parse(readFileSync('package.json', 'utf8'));
  const koffi = join(dirname(require.resolve('koffi')), 'package.json');
  expect(optionalDependencies).toEqual(JSON.parse(readFileSync(koffi, 'utf8')).optionalDependencies);
});

test('other errors stay what they are', () => {
  const error = errorIn(project({}), 'pg');
  expect(withoutLibrary(error)).toBeNull();
  expect(() => rethrowLibcError(error)).toThrow(error as Error);
});

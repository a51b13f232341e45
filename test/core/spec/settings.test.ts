import { expect, test } from 'vitest';
import { ALL_SETTINGS } from '../../../src/core/spec/settings/settings.ts';
import { sourceFiles } from '../../source-files.ts';

test('each setting is read by code that performs or checks runs', () => {
  const readers = sourceFiles('src')
    .filter(({ path }) => !/^src\/(spec|cli|store)\//.test(path))
    .map(({ code }) => code)
    .join('\n');
  const unread = ALL_SETTINGS.map(([path]) => path).filter(
    (path) => !new RegExp(`\\b${path.split('.').at(-1)}\\b`).test(readers),
  );
  expect(unread).toEqual([]);
});

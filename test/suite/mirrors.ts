import { existsSync } from 'node:fs';
import { join, posix } from 'node:path';

const ROOT = join(import.meta.dirname, '../..');

/**
 * The test files that mirror the changed files. A changed test file selects itself. Any other file selects the tests of the nearest
 * directory that mirrors it, without those of subdirectories that mirror other source directories.
 */
export function mirroringTests(changed: readonly string[], tests: readonly string[]): string[] {
  const directories = new Set(tests.flatMap((test) => ancestorsOf(test)));
  const mirrors = new Set(changed.filter((file) => !tests.includes(file)).map(mirrorOf));
  return tests.filter((test) => changed.includes(test) || ownersOf(test).some((path) => mirrors.has(path)));

  /** A directory of tests, or the single test file that is named after a source directory. */
  function mirrorOf(file: string): string | undefined {
    const path = file.startsWith('test/')
      ? file
      : `test/${file.replace(/^src\/|(?<=systems\/)algorithms\//g, '')}`;
    return ancestorsOf(path)
      .flatMap((directory) => [directory, `${directory}.test.ts`])
      .find((candidate) => directories.has(candidate) || tests.includes(candidate));
  }
}

/** A test file and its directories, up to the first that has a source directory of the same name. */
function ownersOf(test: string): string[] {
  const directories = ancestorsOf(test);
  const last = directories.findIndex(hasSources);
  return [test, ...(last < 0 ? directories : directories.slice(0, last + 1))];
}

function hasSources(directory: string): boolean {
  const path = directory.slice('test/'.length);
  const candidates = [path, `src/${path}`, path.replace(/^systems\//, 'src/systems/algorithms/')];
  return candidates.some((candidate) => existsSync(join(ROOT, candidate)));
}

/** The directories of a path below `test`, innermost first. */
function ancestorsOf(path: string): string[] {
  const directory = posix.dirname(path);
  return directory.includes('/') ? [directory, ...ancestorsOf(directory)] : [];
}

import { existsSync, realpathSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';

/** General-purpose directories. They are never a project root, even if they contain `.git` or `package.json`. */
const GENERAL_DIRECTORY =
  /^\/((usr|var)(\/(local|tmp|lib|share|src))?|tmp|home|opt|etc|dev(\/shm)?|mnt|srv)?$/;

export function isGeneralDirectory(directory: string): boolean {
  return GENERAL_DIRECTORY.test(directory) || directory === tmpdir();
}

/** Returns a directory and its ancestors, innermost first. */
export function ancestorsOf(directory: string): string[] {
  return directory === dirname(directory) ? [directory] : [directory, ...ancestorsOf(dirname(directory))];
}

/**
 * Returns the real path of the project that contains a directory: the Git work tree, or else the outermost npm
 * package, or else the directory itself. The search stops below the home directory.
 */
export function projectRootOf(directory: string): string {
  const start = existsSync(directory) ? realpathSync(directory) : resolve(directory);
  const all = ancestorsOf(start);
  const end = all.findIndex((ancestor) => ancestor === homedir() || isGeneralDirectory(ancestor));
  const candidates = all.slice(0, end < 0 ? undefined : end);
  const has = (marker: string) => (candidate: string) => existsSync(join(candidate, marker));
  return candidates.find(has('.git')) ?? candidates.findLast(has('package.json')) ?? start;
}

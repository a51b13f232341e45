import { realpathSync, statSync } from 'node:fs';
import { isAbsolute, relative, resolve } from 'node:path';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { statUserPath } from '../../../core/runtime/stat-user-path.ts';
import { isPath } from '../../../run/user-files/user-module.ts';

/** Returns why a worker rejects the system that a job names, or undefined if it may run that system. */
export type Refuse = (system: string) => string | undefined;

/**
 * Permits built-in systems, and system files inside `folder` if that is given. Symbolic links and `..` are resolved first.
 * Throws a `UsageError` if `folder` is not a directory.
 */
export function onlySystemsIn(folder: string | undefined): Refuse {
  const root = folder === undefined ? undefined : realFolder(folder);
  return (system) => {
    if (!isPath(system)) return undefined;
    if (root === undefined)
      return `runs built-in systems only, not ${system}; start it with --systems and the directory that contains this file`;
    const file = resolve(system);
    const real = realFile(file);
    if (real === undefined) return `cannot find ${file}; copy it to the --systems directory of that worker`;
    const inside = relative(root, real);
    if (/^\.\.($|[\\/])/.test(inside) || isAbsolute(inside))
      return `runs systems in ${root} only (--systems), and ${system} is ${real} there`;
    return undefined;
  };
}

function realFolder(folder: string): string {
  if (statUserPath(folder)?.isDirectory() !== true)
    throw new UsageError(
      `--systems: ${folder} is not a directory; name the directory that holds your systems`,
    );
  return realpathSync(folder);
}

function realFile(file: string): string | undefined {
  try {
    const real = realpathSync(file);
    return statSync(real).isFile() ? real : undefined;
  } catch {
    return undefined;
  }
}

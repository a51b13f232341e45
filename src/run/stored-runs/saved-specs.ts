import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '../../core/errors/usage-error.ts';
import { statUserPath } from '../../core/runtime/stat-user-path.ts';

/** The spec files in a directory, sorted by name. Throws a `UsageError` if the directory is missing or has none. */
export function savedSpecs(dir: string): string[] {
  const stats = statUserPath(dir);
  if (stats === undefined)
    throw new UsageError(`${dir}: no such directory; momus save RUN ${dir} creates it and puts a spec there`);
  if (!stats.isDirectory())
    throw new UsageError(
      `${dir}: is not a directory; name one with spec files (momus replay runs a single one)`,
    );
  const files = readdirSync(dir).filter((name) => /\.ya?ml$/.test(name));
  if (files.length === 0)
    throw new UsageError(`${dir}: has no spec files (*.yaml); momus save RUN ${dir} puts one there`);
  return files.sort().map((name) => join(dir, name));
}

import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { join, sep } from 'node:path';
import { UsageError } from '../../core/errors/usage-error.ts';

/**
 * Throws a `UsageError` if a directory is, or contains, a symlink that leads out of the store. A store may come from an
 * untrusted source.
 */
export function ensureInside(store: string, folder: string): void {
  const storePrefix = `${realpathSync(store)}${sep}`;
  const links = readdirSync(folder, { withFileTypes: true, recursive: true }).filter((entry) =>
    entry.isSymbolicLink(),
  );
  for (const path of [folder, ...links.map(({ parentPath, name }) => join(parentPath, name))])
    if (!existsSync(path) || !realpathSync(path).startsWith(storePrefix))
      throw new UsageError(`${path} is a link that leads out of the store, or to a missing file`);
}

import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { join, sep } from 'node:path';
import { UsageError } from '../../core/errors/usage-error.ts';

/** Throws a `UsageError` if a directory is, or contains, a symlink that leads out of the store, which may be untrusted. */
export function ensureInside(store: string, folder: string): void {
  const home = `${realpathSync(store)}${sep}`;
  const links = readdirSync(folder, { withFileTypes: true, recursive: true }).filter((entry) =>
    entry.isSymbolicLink(),
  );
  for (const path of [folder, ...links.map(({ parentPath, name }) => join(parentPath, name))])
    if (!existsSync(path) || !realpathSync(path).startsWith(home))
      throw new UsageError(`${path} is a link that leads out of the store`);
}

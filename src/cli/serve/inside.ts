import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { join, sep } from 'node:path';
import { UsageError } from '../../core/errors/usage-error.ts';

/** Throws a `UsageError` where a folder of the store, or anything in it, is a link that leads out: a store may have come from a stranger. */
export function ensureInside(store: string, folder: string): void {
  const home = `${realpathSync(store)}${sep}`;
  const links = readdirSync(folder, { withFileTypes: true, recursive: true }).filter((entry) =>
    entry.isSymbolicLink(),
  );
  for (const path of [folder, ...links.map(({ parentPath, name }) => join(parentPath, name))])
    if (!existsSync(path) || !realpathSync(path).startsWith(home))
      throw new UsageError(`${path} is a link that leads out of the store`);
}

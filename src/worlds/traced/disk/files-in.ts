import { lstatSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { lookAt } from './look-at.ts';
import { idOf } from './volatile-names.ts';

export interface FoundFile {
  /** Relative to the directory that was searched. */
  readonly name: string;
  readonly path: string;
  readonly id: string;
  readonly size: number;
}

/** The non-empty regular files below a directory, sorted by name. With `followsLinks`, symlinks may lead off the simulated disk. */
export function filesIn(folder: string, { followsLinks = false } = {}): FoundFile[] {
  if (lookAt(folder) === null) return [];
  const names = followsLinks ? readdirSync(folder, { recursive: true, encoding: 'utf8' }) : namesIn(folder);
  return names.sort().flatMap((name) => {
    const path = join(folder, name);
    const stats = lstatSync(path);
    return stats.isFile() && stats.size > 0 ? [{ name, path, id: idOf(stats), size: stats.size }] : [];
  });
}

function namesIn(folder: string): string[] {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) =>
    entry.isDirectory()
      ? namesIn(join(folder, entry.name)).map((name) => join(entry.name, name))
      : entry.name,
  );
}

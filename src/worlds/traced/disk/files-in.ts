import { lstatSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { tryLstat } from './real-files.ts';
import { idOf } from './volatile-names.ts';

export interface FoundFile {
  /** Relative to the directory that was searched. */
  readonly name: string;
  readonly path: string;
  readonly id: string;
  readonly size: number;
}

/** The non-empty regular files below a directory, sorted by name. With `followsLinks`, symlinks may lead off the simulated disk. */
export function filesIn(directory: string, { followsLinks = false } = {}): FoundFile[] {
  if (tryLstat(directory) === null) return [];
  const names = followsLinks
    ? readdirSync(directory, { recursive: true, encoding: 'utf8' })
    : namesIn(directory);
  return names.sort().flatMap((name) => {
    const path = join(directory, name);
    const stats = lstatSync(path);
    return stats.isFile() && stats.size > 0 ? [{ name, path, id: idOf(stats), size: stats.size }] : [];
  });
}

function namesIn(directory: string): string[] {
  return readdirSync(directory, { withFileTypes: true }).flatMap((entry) =>
    entry.isDirectory()
      ? namesIn(join(directory, entry.name)).map((name) => join(entry.name, name))
      : entry.name,
  );
}

import { lstatSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { tryLstat } from './real-files.ts';
import { idOf } from './volatile-names.ts';

export interface FoundFile {
  readonly path: string;
  readonly id: string;
  readonly size: number;
}

/** The non-empty regular files below a directory, sorted by name. */
export function filesIn(directory: string): FoundFile[] {
  if (tryLstat(directory) === null) return [];
  return namesIn(directory)
    .sort()
    .flatMap((name) => {
      const path = join(directory, name);
      const stats = lstatSync(path);
      return stats.isFile() && stats.size > 0 ? [{ path, id: idOf(stats), size: stats.size }] : [];
    });
}

function namesIn(directory: string): string[] {
  return readdirSync(directory, { withFileTypes: true }).flatMap((entry) =>
    entry.isDirectory()
      ? namesIn(join(directory, entry.name)).map((name) => join(entry.name, name))
      : entry.name,
  );
}

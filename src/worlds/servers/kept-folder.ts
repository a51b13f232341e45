import {
  accessSync,
  constants,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  statSync,
  utimesSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { removeTree } from '../../core/runtime/remove.ts';

/** Cache folder for projects whose packages can't be written to, as in many containers. */
export const OWN_CACHE = join(tmpdir(), `momus-${process.getuid?.()}`);

/** A folder with files that take long to make: `make` is called with an empty one if it isn't there yet. */
export function keptFolder(path: string, make: (folder: string) => void): string {
  if (existsSync(path)) return path;
  mkdirSync(dirname(path), { recursive: true });
  const draft = mkdtempSync(`${path}-`);
  try {
    make(draft);
  } catch (error) {
    removeTree(draft);
    throw error;
  }
  keep(draft, path);
  return path;
}

/** Folders that were used so lately may be in use (ms). */
const IN_USE = 6 * 3600 * 1000;

/** Notes that a kept folder is used, and removes those beside it with the same beginning of their names that were used longest ago, but for `most` of them. */
export function useKept(path: string, prefix: string, most: number): void {
  const now = new Date();
  const place = dirname(path);
  try {
    utimesSync(path, now, now);
    const lastUse = (name: string) => statSync(join(place, name), { throwIfNoEntry: false })?.mtimeMs ?? 0;
    readdirSync(place)
      .filter((name) => name.startsWith(prefix))
      .map((name) => ({ name, used: lastUse(name) }))
      .sort((a, b) => b.used - a.used)
      .slice(most)
      .filter(({ used }) => now.getTime() - used > IN_USE)
      .forEach(({ name }) => {
        // In its own place half a folder would count as all of it after a kill.
        const gone = mkdtempSync(join(place, `${prefix}gone-`));
        renameSync(join(place, name), join(gone, name));
        removeTree(gone);
      });
  } catch {
    // Another process does the same, or the folder can only be read.
  }
}

export function isWritable(folder: string): boolean {
  try {
    mkdirSync(folder, { recursive: true });
    accessSync(folder, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}

/** Another process may have been quicker. */
function keep(draft: string, path: string): void {
  try {
    renameSync(draft, path);
  } catch (error) {
    removeTree(draft);
    if (!existsSync(path)) throw error;
  }
}

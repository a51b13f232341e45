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

/** The cache directory for projects whose packages are read-only, as in many containers. */
export const FALLBACK_CACHE = join(tmpdir(), `momus-${process.getuid?.()}`);

/**
 * Returns the cached directory `path`. If it does not exist, `fill` populates a temporary directory, which is then
 * renamed to `path`.
 */
export function cachedDirectory(path: string, fill: (folder: string) => void): string {
  if (existsSync(path)) return path;
  mkdirSync(dirname(path), { recursive: true });
  const tempDirectory = mkdtempSync(`${path}-`);
  try {
    fill(tempDirectory);
  } catch (error) {
    removeTree(tempDirectory);
    throw error;
  }
  publish(tempDirectory, path);
  return path;
}

/** A directory used within this time may still be in use, and is not evicted. */
const IN_USE_MS = 6 * 3600 * 1000;

/**
 * Marks a cached directory as used, and evicts its siblings with the same `prefix`, keeping the `maxKept` most recently
 * used.
 */
export function touchAndEvict(path: string, prefix: string, maxKept: number): void {
  const now = new Date();
  const parent = dirname(path);
  try {
    utimesSync(path, now, now);
    const lastUse = (name: string) => statSync(join(parent, name), { throwIfNoEntry: false })?.mtimeMs ?? 0;
    readdirSync(parent)
      .filter((name) => name.startsWith(prefix))
      .map((name) => ({ name, used: lastUse(name) }))
      .sort((a, b) => b.used - a.used)
      .slice(maxKept)
      .filter(({ used }) => now.getTime() - used > IN_USE_MS)
      .forEach(({ name }) => {
        // Move it away first. After a kill, a half-deleted directory would be mistaken for a complete one.
        const trash = mkdtempSync(join(parent, `${prefix}gone-`));
        renameSync(join(parent, name), join(trash, name));
        removeTree(trash);
      });
  } catch {
    // Another process is evicting too, or the cache is read-only.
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

/** Renames the temporary directory to `path`, unless another process has already created it. */
function publish(tempDirectory: string, path: string): void {
  try {
    renameSync(tempDirectory, path);
  } catch (error) {
    removeTree(tempDirectory);
    if (!existsSync(path)) throw error;
  }
}

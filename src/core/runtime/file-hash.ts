import { createHash } from 'node:crypto';
import { closeSync, openSync, readSync, statSync } from 'node:fs';

/**
 * The number of bytes hashed at each end of a file. Skipping the middle of a large file is safe enough, since a
 * binary has its build ID at the start.
 */
const HASHED_BYTES = 2 << 20;

/** Caches hashes by path, size and change time, since every run needs the same hashes. */
const cache = new Map<string, string>();

/** Returns the first 16 hex digits of a file's SHA-256 hash, or undefined if the path is not a readable regular file. */
export function fileHash(path: string): string | undefined {
  try {
    const stats = statSync(path);
    if (!stats.isFile()) return undefined;
    const key = `${path} ${stats.size} ${stats.ctimeMs}`;
    if (!cache.has(key)) cache.set(key, hashOf(path, stats.size));
    return cache.get(key);
  } catch {
    return undefined;
  }
}

function hashOf(path: string, size: number): string {
  const hash = createHash('sha256');
  const bytes = Buffer.alloc(Math.min(size, HASHED_BYTES));
  const file = openSync(path, 'r');
  try {
    for (const start of [0, Math.max(HASHED_BYTES, size - HASHED_BYTES)])
      hash.update(bytes.subarray(0, readSync(file, bytes, 0, bytes.length, start)));
  } finally {
    closeSync(file);
  }
  return hash.digest('hex').slice(0, 16);
}

import { createHash } from 'node:crypto';
import { closeSync, openSync, readSync, statSync } from 'node:fs';

/** Bytes that are hashed at each end of a file. The middle of a larger file is skipped: a binary has its build ID at the start. */
const HASHED = 2 << 20;

/** Hashes by path, size and change time, since each run asks again. */
const known = new Map<string, string>();

/** The first 16 digits of a SHA-256 hash of a file. Undefined if it is not a readable regular file. */
export function fileHash(path: string): string | undefined {
  try {
    const stats = statSync(path);
    if (!stats.isFile()) return undefined;
    const key = `${path} ${stats.size} ${stats.ctimeMs}`;
    if (!known.has(key)) known.set(key, hashOf(path, stats.size));
    return known.get(key);
  } catch {
    return undefined;
  }
}

function hashOf(path: string, size: number): string {
  const hash = createHash('sha256');
  const bytes = Buffer.alloc(Math.min(size, HASHED));
  const file = openSync(path, 'r');
  try {
    for (const start of [0, Math.max(HASHED, size - HASHED)])
      hash.update(bytes.subarray(0, readSync(file, bytes, 0, bytes.length, start)));
  } finally {
    closeSync(file);
  }
  return hash.digest('hex').slice(0, 16);
}

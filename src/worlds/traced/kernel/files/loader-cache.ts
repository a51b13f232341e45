import { mkdirSync, readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { tryStat } from '../../disk/real-files.ts';

/** The index of installed libraries that glibc's dynamic loader maps (ld.so(8)). */
export const LOADER_CACHE = '/etc/ld.so.cache';

/** Enough for about 10,000 libraries, and too small for Linux to align the mapping to a huge page. */
const PADDED_BYTES = 2 ** 20;

/**
 * Copies the real machine's loader cache to `copy`, padded to a fixed size. The size of its mapping determines the addresses of all
 * later mappings, so the real size would let any newly installed library change a run. Returns false if there is no readable cache.
 */
export function copyLoaderCache(copy: string): boolean {
  const stats = tryStat(LOADER_CACHE);
  if (!stats?.isFile() || (stats.mode & 0o004) === 0) return false;
  const content = readFileSync(LOADER_CACHE);
  mkdirSync(dirname(copy), { recursive: true });
  writeFileSync(copy, content);
  truncateSync(copy, Math.ceil(content.length / PADDED_BYTES) * PADDED_BYTES);
  return true;
}

import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { librariesOf } from './fence/machine.ts';

const PAGE_BYTES = 4_096;

/**
 * Returns a command prefix under which `/etc/ld.so.cache` has this many pages, whatever the machine has installed. The cache lists only
 * the libraries of `programs`. It is built in the empty directory `root`, and mounted in a private namespace, which needs root.
 */
export function withLoaderCache(root: string, pages: number, programs: readonly string[]): string[] {
  for (const library of new Set(programs.flatMap(librariesOf)))
    cpSync(library, join(root, library), { dereference: true });
  mkdirSync(join(root, 'etc'));
  execFileSync('/sbin/ldconfig', ['-X', '-r', root], { stdio: 'pipe' });
  const cache = join(root, 'etc/ld.so.cache');
  truncateSync(cache, pages * PAGE_BYTES);
  return ['unshare', '--mount', 'sh', '-ec', 'mount --bind "$0" /etc/ld.so.cache; exec "$@"', cache];
}

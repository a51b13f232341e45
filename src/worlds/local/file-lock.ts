import { closeSync, fstatSync, openSync, statSync } from 'node:fs';
import type { Libc } from './libc.ts';

/** flock(2) */
const EXCLUSIVE = 2;
const AT_ONCE = 4;

/**
 * Makes a file (`wx`) or opens one (`r`), and locks it until this process closes it or ends. The kernel frees the lock
 * of a process that dies, however that comes. A pid in the file could later be that of another process, after a reboot
 * or in another container. Null when another process holds the file, or it is gone.
 */
export function lockFile(file: string, flags: 'wx' | 'r', { flock }: Pick<Libc, 'flock'>): number | null {
  let descriptor: number;
  try {
    descriptor = openSync(file, flags);
  } catch (error) {
    if (['EEXIST', 'ENOENT'].includes((error as NodeJS.ErrnoException).code ?? '')) return null;
    throw error;
  }
  // Who had it before us may have taken it away, and another may be there by now.
  const { ino } = fstatSync(descriptor);
  const isThere = () => statSync(file, { throwIfNoEntry: false })?.ino === ino;
  if (flock(descriptor, EXCLUSIVE | AT_ONCE) === 0 && isThere()) return descriptor;
  closeSync(descriptor);
  return null;
}

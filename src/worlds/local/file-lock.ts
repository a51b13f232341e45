import { closeSync, fstatSync, openSync, statSync } from 'node:fs';
import type { Libc } from './libc.ts';

/** Operations of flock(2). */
const LOCK_EX = 2;
const LOCK_NB = 4;

/**
 * Creates (`wx`) or opens (`r`) a file and locks it until this process closes it or exits. Returns the descriptor, or
 * null if another process holds the file or it does not exist.
 *
 * The kernel releases the lock however the process dies. A PID file would be unreliable, because the PID can belong to
 * another process after a reboot or in another container.
 */
export function lockFile(file: string, flags: 'wx' | 'r', { flock }: Pick<Libc, 'flock'>): number | null {
  let descriptor: number;
  try {
    descriptor = openSync(file, flags);
  } catch (error) {
    if (['EEXIST', 'ENOENT'].includes((error as NodeJS.ErrnoException).code ?? '')) return null;
    throw error;
  }
  // The previous holder may have deleted the file, and another process may have recreated it.
  const { ino } = fstatSync(descriptor);
  const isSameFile = () => statSync(file, { throwIfNoEntry: false })?.ino === ino;
  if (flock(descriptor, LOCK_EX | LOCK_NB) === 0 && isSameFile()) return descriptor;
  closeSync(descriptor);
  return null;
}

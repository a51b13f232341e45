import { chmodSync, openSync, statSync } from 'node:fs';

/** The owner's read and write permission bits. */
const OWNER_READ_WRITE = 0o600;

/**
 * Runs `action` with the owner's read and write permissions temporarily added to a file. A program can keep using an open
 * file after its mode has changed to forbid that.
 */
export function withPermission<T>(path: string, action: () => T): T {
  const { mode, uid } = statSync(path);
  const lacksPermission = (mode & OWNER_READ_WRITE) !== OWNER_READ_WRITE && uid === process.getuid!();
  if (lacksPermission) chmodSync(path, mode | OWNER_READ_WRITE);
  try {
    return action();
  } finally {
    if (lacksPermission) chmodSync(path, mode);
  }
}

/** Opens a file that a program has open, whatever its permissions are now. */
export function openIgnoringPermissions(path: string, flags: string | number): number {
  try {
    return openSync(path, flags);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EACCES') throw error;
    return withPermission(path, () => openSync(path, flags));
  }
}

import { chmodSync, openSync, statSync } from 'node:fs';

/** The owner's read and write permission bits. */
const OWNER_READ_WRITE = 0o600;

/**
 * Runs `act` with the owner's read and write permissions temporarily added to a file. A program can keep using an open
 * file after its mode has changed to forbid that.
 */
export function withPermission<T>(path: string, act: () => T): T {
  const { mode, uid } = statSync(path);
  const isMissing = (mode & OWNER_READ_WRITE) !== OWNER_READ_WRITE && uid === process.getuid!();
  if (isMissing) chmodSync(path, mode | OWNER_READ_WRITE);
  try {
    return act();
  } finally {
    if (isMissing) chmodSync(path, mode);
  }
}

/** Opens a file that a program has open, whatever its permissions are now. */
export function openAnyway(path: string, flags: string | number): number {
  try {
    return openSync(path, flags);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EACCES') throw error;
    return withPermission(path, () => openSync(path, flags));
  }
}

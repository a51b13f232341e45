import { chmodSync, openSync, statSync } from 'node:fs';

/** Permissions of the owner to read and to write a file. */
const OWNERS = 0o600;

/**
 * Does something with a file that its permissions may forbid by now, though a program has it open and goes on: those of its owner are added meanwhile.
 */
export function withPermission<T>(path: string, act: () => T): T {
  const { mode, uid } = statSync(path);
  const isMissing = (mode & OWNERS) !== OWNERS && uid === process.getuid!();
  if (isMissing) chmodSync(path, mode | OWNERS);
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

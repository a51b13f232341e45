import { existsSync, mkdirSync } from 'node:fs';
import { dirname } from 'node:path';

/**
 * Creates a directory and its ancestors, one at a time. Node's recursive `mkdir` loops forever on a file system that
 * reports ENOENT although the parent exists, as /proc does.
 */
export function makeFolders(path: string): void {
  if (existsSync(path)) return;
  // A missing Windows drive has no parent directory.
  if (dirname(path) !== path) makeFolders(dirname(path));
  try {
    mkdirSync(path);
  } catch (error) {
    // Another run may have just created it.
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
  }
}

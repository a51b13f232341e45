import { type Dirent, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { isRuntimeFile } from '../../../../core/faults/storage/runtime-files.ts';
import { removeFile } from '../../../../core/runtime/remove.ts';
import type { Copies } from '../../disk/copies.ts';

/**
 * Removes what a real boot removes, so that no server finds a torn PID or lock file there: the files that programs wrote to `/run`,
 * which is a tmpfs, and the runtime files in `/tmp`. Other files stay in `/tmp`, because not every distribution empties it.
 */
export function cleanAtBoot(folder: string, copies: Copies): void {
  removeIn(join(folder, 'tmp'), (path, entry) => entry.isSocket() || isRuntimeFile(path));
  removeIn(join(copies.folder, 'run'), (path) => copies.real(path.slice(copies.folder.length)) === path);
}

/** Keeps the directories, which a boot would create again. */
function removeIn(directory: string, isRemoved: (path: string, entry: Dirent) => boolean): void {
  for (const entry of entriesOf(directory)) {
    const path = join(directory, entry.name);
    if (entry.isDirectory()) removeIn(path, isRemoved);
    else if (isRemoved(path, entry)) removeFile(path);
  }
}

function entriesOf(directory: string): Dirent[] {
  try {
    return readdirSync(directory, { withFileTypes: true });
  } catch {
    // The directory does not exist, or its program has made it unreadable.
    return [];
  }
}

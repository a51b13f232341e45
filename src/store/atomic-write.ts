import { chmodSync, renameSync, writeFileSync } from 'node:fs';
import { removeFile } from '../core/runtime/remove.ts';

/** Writes a file atomically: readers never see a partial file, even if this process is killed. `mode` has its permissions. */
export function writeAtomically(path: string, content: string, mode?: number): void {
  const temporary = `${path}.tmp`;
  try {
    writeFileSync(temporary, content, { mode });
    // The umask has applied to the creation.
    if (mode !== undefined) chmodSync(temporary, mode);
    renameWithRetries(temporary, path);
  } catch (error) {
    removeFile(temporary);
    throw error;
  }
}

/** Delays between retries, ms. */
const RETRY_DELAYS = [5, 20, 75, 200, 700];

/** Renames a file or directory. On Windows it retries for a second, since a rename fails while a virus scanner or other process has the file open. */
export function renameWithRetries(
  from: string,
  to: string,
  platform = process.platform,
  rename = renameSync,
): void {
  for (const pause of platform === 'win32' ? RETRY_DELAYS : []) {
    try {
      rename(from, to);
      return;
    } catch (error) {
      if (!['EPERM', 'EBUSY', 'EACCES'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, pause);
    }
  }
  rename(from, to);
}

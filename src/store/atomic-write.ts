import { renameSync, writeFileSync } from 'node:fs';
import { removeFile } from '../core/runtime/remove.ts';

/** Writes a file so that a reader, or a process killed midway, finds either all of it or none. */
export function writeAtomically(path: string, content: string): void {
  const unfinished = `${path}.tmp`;
  try {
    writeFileSync(unfinished, content);
    renamePatiently(unfinished, path);
  } catch (error) {
    removeFile(unfinished);
    throw error;
  }
}

/** Pauses between tries, ms. */
const PAUSES = [5, 20, 75, 200, 700];

/** Renames a file or folder. Windows refuses that while another process has it open, as a virus scanner has each new file, so there it is tried for a second. */
export function renamePatiently(
  from: string,
  to: string,
  platform = process.platform,
  rename = renameSync,
): void {
  for (const pause of platform === 'win32' ? PAUSES : []) {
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

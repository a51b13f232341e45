import { lstatSync, readdirSync, readlinkSync, statSync } from 'node:fs';
import { isRuntimeFile } from '../../../core/faults/storage/runtime-files.ts';

const OWNER_WRITES = 0o200;

/**
 * Finds a file in `/tmp` or `/var/tmp` that one of these processes is writing. Those directories are the machine's own, so a power
 * loss would keep the file's unsynced data. Momus's own files in `logs` are exempt.
 */
export function temporaryData(pids: readonly number[], logs: string): string | undefined {
  return pids
    .flatMap(writtenFiles)
    .find((path) => /^(\/var)?\/tmp\//.test(path) && !path.startsWith(`${logs}/`) && !isRuntimeFile(path));
}

/** The named regular files that a process has open for writing. */
function writtenFiles(pid: number): string[] {
  const directory = `/proc/${pid}/fd`;
  return unlessGone(() => readdirSync(directory)).flatMap((fd) =>
    unlessGone(() => {
      const link = `${directory}/${fd}`;
      const stats = statSync(link);
      // The permissions of the link reflect the descriptor's access mode.
      const isWritable = (lstatSync(link).mode & OWNER_WRITES) !== 0;
      return isWritable && stats.isFile() && stats.nlink > 0 ? [readlinkSync(link)] : [];
    }),
  );
}

/** A process may exit or close a descriptor at any time. */
function unlessGone(list: () => string[]): string[] {
  try {
    return list();
  } catch {
    return [];
  }
}

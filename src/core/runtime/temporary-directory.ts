import { spawn } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { removeTree } from './remove.ts';

/** A shell script that waits for its stdin to close, which happens however this process ends, and then removes the directory. */
const CLEANER = 'read -r _; sleep 0.1; chmod -R u+rwX "$0"; rm -rf "$0"';

export interface TemporaryDirectory {
  readonly path: string;
  /** Removes the directory now. */
  remove(): void;
}

/** Creates a directory that does not outlive this process, even after SIGKILL. */
export function temporaryDirectory(prefix: string): TemporaryDirectory {
  const path = mkdtempSync(join(tmpdir(), prefix));
  const cleaner = spawn('/bin/sh', ['-c', CLEANER, path], {
    stdio: ['pipe', 'ignore', 'ignore'],
    detached: true,
  });
  // Ignore a failed spawn: Windows has no /bin/sh.
  cleaner.on('error', () => {}).unref();
  // An open pipe alone would keep this process alive.
  (cleaner.stdin as unknown as { unref(): void }).unref();
  return {
    path,
    remove() {
      removeTree(path);
      if (cleaner.pid !== undefined) cleaner.kill('SIGKILL');
    },
  };
}

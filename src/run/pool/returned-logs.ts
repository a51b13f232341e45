import { existsSync, mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative, sep } from 'node:path';
import { removeTree } from '../../core/runtime/remove.ts';
import type { Logs } from '../../store/run-folder.ts';

/** By default, only this many bytes are kept from the end of each log. */
const MAX_LOG_BYTES = 2 ** 20;

/** A temporary directory for server logs that are needed only if the run fails. A campaign may store them on another machine. */
export class ReturnedLogs {
  readonly folder = mkdtempSync(join(tmpdir(), 'momus-logs-'));

  read(maxBytes?: number): Logs {
    return readLogs(this.folder, maxBytes);
  }

  remove(): void {
    removeTree(this.folder);
  }
}

/** Reads the end of each file below a directory's `logs/`. */
export function readLogs(folder: string, maxBytes = MAX_LOG_BYTES): Logs {
  const root = join(folder, 'logs');
  const entries = existsSync(root) ? readdirSync(root, { recursive: true, withFileTypes: true }) : [];
  return Object.fromEntries(
    entries
      .filter((entry) => entry.isFile())
      .map(({ parentPath, name }) => join(parentPath, name))
      .map((file) => [
        relative(root, file).replaceAll(sep, '/'),
        readFileSync(file).subarray(-maxBytes).toString(),
      ]),
  );
}

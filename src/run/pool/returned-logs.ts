import { existsSync, mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative, sep } from 'node:path';
import { removeTree } from '../../core/runtime/remove.ts';
import type { Logs } from '../../store/run-folder.ts';

/** Only this many bytes are kept from the end of each log. */
const MAX_LOG_BYTES = 2 ** 20;

/** A temporary directory for server logs that are returned with a run's result, for a campaign that may be on another machine. */
export class ReturnedLogs {
  readonly folder = mkdtempSync(join(tmpdir(), 'momus-logs-'));

  read(): Logs {
    const root = join(this.folder, 'logs');
    const entries = existsSync(root) ? readdirSync(root, { recursive: true, withFileTypes: true }) : [];
    return Object.fromEntries(
      entries
        .filter((entry) => entry.isFile())
        .map(({ parentPath, name }) => join(parentPath, name))
        .map((file) => [
          relative(root, file).replaceAll(sep, '/'),
          readFileSync(file).subarray(-MAX_LOG_BYTES).toString(),
        ]),
    );
  }

  remove(): void {
    removeTree(this.folder);
  }
}

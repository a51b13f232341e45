import { existsSync, mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative, sep } from 'node:path';
import { removeTree } from '../../core/runtime/remove.ts';
import type { Logs } from '../../store/run-folder.ts';

/** The most bytes that are kept from the end of each log. */
const LARGEST_LOG = 2 ** 20;

/** A temporary directory for the server logs of a run whose result goes back to a campaign, perhaps on another machine. */
export class BroughtLogs {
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
          readFileSync(file).subarray(-LARGEST_LOG).toString(),
        ]),
    );
  }

  remove(): void {
    removeTree(this.folder);
  }
}

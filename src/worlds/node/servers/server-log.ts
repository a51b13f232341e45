import { appendFileSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { outside } from '../../../core/determinism/thread-state.ts';

/** Maximum number of characters of a server's output kept in memory. */
const MAX_OUTPUT = 1_000_000;

/** The output of a node's servers. The most recent output is kept in memory; the full output goes to files on the real disk. */
export class ServerLog {
  private readonly folder: string | null;
  private readonly printed = new Map<string, string>();

  /** If `folder` is null, no files are written. */
  constructor(folder: string | null) {
    this.folder = folder;
    if (folder !== null) outside(() => mkdirSync(folder, { recursive: true }));
  }

  /** Clears a server's in-memory output. Call it when the server starts. */
  begin(name: string): void {
    this.printed.set(name, '');
  }

  add(name: string, text: string): void {
    const all = (this.printed.get(name) ?? '') + text;
    // Cutting copies the text, which is too slow for every write.
    this.printed.set(name, all.length > 2 * MAX_OUTPUT ? all.slice(-MAX_OUTPUT) : all);
    const { folder } = this;
    if (folder !== null) outside(() => appendFileSync(join(folder, `${name}.log`), text));
  }

  /** Returns a server's output since its last start. */
  of(name: string): string {
    return this.printed.get(name)?.slice(-MAX_OUTPUT) ?? '';
  }
}

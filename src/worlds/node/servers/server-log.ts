import { appendFileSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { outside } from '../../../core/determinism/thread-state.ts';

/** Characters of a server's output that are kept in memory. */
const MAX_OUTPUT = 1_000_000;

/** Output of a node's servers: its end in memory, and all of it in a folder of the real disk. */
export class ServerLog {
  private readonly folder: string | null;
  private readonly printed = new Map<string, string>();

  /** `folder`: null to write no files. */
  constructor(folder: string | null) {
    this.folder = folder;
    if (folder !== null) outside(() => mkdirSync(folder, { recursive: true }));
  }

  /** To be called when a server starts: its earlier output is forgotten. */
  begin(name: string): void {
    this.printed.set(name, '');
  }

  add(name: string, text: string): void {
    this.printed.set(name, `${this.of(name)}${text}`.slice(-MAX_OUTPUT));
    const { folder } = this;
    if (folder !== null) outside(() => appendFileSync(join(folder, `${name}.log`), text));
  }

  /** Output of a server since its last start. */
  of(name: string): string {
    return this.printed.get(name) ?? '';
  }
}

import { appendFileSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { removeFile } from '../core/runtime/remove.ts';
import { eachLine } from './each-line.ts';
import { hasFile } from './plain-file.ts';
import { withStoreErrors } from './store-error.ts';

/** `coverage.jsonl`: the hits of an unfinished campaign. Only the build that has written them resumes it, so they need no version. */
export class CoverageJournal<Entry> {
  private readonly directory: string;
  private readonly file: string;

  constructor(directory: string) {
    this.directory = directory;
    this.file = join(directory, 'coverage.jsonl');
  }

  append(entry: Entry): void {
    withStoreErrors(this.directory, () => appendFileSync(this.file, `${JSON.stringify(entry)}\n`));
  }

  /** Skips damaged lines, and removes the partial last line of a killed process. */
  read(onEntry: (entry: Entry) => void): void {
    if (!hasFile(this.file)) return;
    const onLine = (text: string) => {
      try {
        onEntry(JSON.parse(text));
      } catch {}
    };
    withStoreErrors(this.directory, () => truncateSync(this.file, eachLine(this.file, 0, onLine)));
  }

  remove(): void {
    withStoreErrors(this.directory, () => removeFile(this.file));
  }
}

import { chmodSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { isJson, objectsIn } from '../../../core/text/json-lines.ts';

/** Upper bound on the granularity of file modification times. */
const MTIME_GRANULARITY_MS = 20;

/**
 * Reads a file that several processes write without coordination, as the Antithesis SDKs do: each truncates the file at
 * startup and overwrites the others' lines. A line therefore counts as soon as it is seen, even if it is later
 * overwritten. Identical lines count once.
 */
export class OverwrittenFile {
  private readonly path: string;
  private readonly seen = new Set<string>();
  /** The mtime at the last read, if it was old enough that any later write must change it; otherwise null. */
  private stableMtime: number | null = null;

  constructor(path: string) {
    this.path = path;
    writeFileSync(path, '');
    chmodSync(path, 0o666);
  }

  /** Returns the lines not seen before. */
  take(): string[] {
    const mtimeMs = statSync(this.path, { throwIfNoEntry: false })?.mtimeMs;
    // A program may have removed it.
    if (mtimeMs === undefined || mtimeMs === this.stableMtime) return [];
    this.stableMtime = Date.now() - mtimeMs > MTIME_GRANULARITY_MS ? mtimeMs : null;
    // A process that keeps writing after the file was truncated leaves NUL bytes before its text.
    const lines = readFileSync(this.path, 'utf8').replaceAll('\0', '').split('\n');
    // Drop the last line, which is unterminated.
    return lines
      .slice(0, -1)
      .flatMap((line) => objectsIn(line) ?? line)
      .filter((line) => this.isNew(line));
  }

  private isNew(line: string): boolean {
    if (line === '' || this.seen.has(line)) return false;
    // Skip the tail of a known line whose start was overwritten.
    if (!isJson(line) && [...this.seen].some((seenLine) => seenLine.endsWith(line))) return false;
    this.seen.add(line);
    return true;
  }
}

import { chmodSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { isJson, objectsIn } from '../../../core/text/json-lines.ts';

/** Time after which a file that is written again has another time of change, ms. */
const TICK = 20;

/**
 * A file to which several processes write lines as if each had it alone, as Antithesis' SDKs do: they empty it at their start, and write over each other's
 * lines. So a line counts once it has been seen, whatever becomes of it; lines that are the same count as one.
 */
export class OverwrittenFile {
  private readonly path: string;
  private readonly seen = new Set<string>();
  /** When it was changed last, if nothing that was written since can have the same time. */
  private settled: number | null = null;

  constructor(path: string) {
    this.path = path;
    writeFileSync(path, '');
    chmodSync(path, 0o666);
  }

  /** Takes the lines that are new. */
  take(): string[] {
    const mtimeMs = statSync(this.path, { throwIfNoEntry: false })?.mtimeMs;
    // A program may have removed it.
    if (mtimeMs === undefined || mtimeMs === this.settled) return [];
    this.settled = Date.now() - mtimeMs > TICK ? mtimeMs : null;
    // Where a process goes on behind the end of an emptied file, zeros stand before.
    const lines = readFileSync(this.path, 'utf8').replaceAll('\0', '').split('\n');
    // The last one is not complete yet.
    return lines
      .slice(0, -1)
      .flatMap((line) => objectsIn(line) ?? line)
      .filter((line) => this.isNew(line));
  }

  private isNew(line: string): boolean {
    if (line === '' || this.seen.has(line)) return false;
    // The end of a known line, whose beginning another one has taken.
    if (!isJson(line) && [...this.seen].some((known) => known.endsWith(line))) return false;
    this.seen.add(line);
    return true;
  }
}

// The temporary file through which all processes of a measurement share what has run. Each appends lines of JSON.
import { appendFileSync, closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { join } from 'node:path';
import type { UnmeasuredProgram } from './report.ts';

/** An executable or a shared library that a server has loaded. */
export interface LoadedProgram {
  /** Identifies its build. */
  readonly key: string;
  readonly name: string;
  readonly path: string;
  /** Set for a shared library that is a dependency of the server. */
  readonly isLibrary?: true | undefined;
}

export type LogEntry =
  /** The writer's further entries belong to this run. */
  | { readonly run: string }
  | { readonly loaded: LoadedProgram }
  | { readonly unmeasured: UnmeasuredProgram }
  /** Counters of a program that have been hit for the first time. */
  | { readonly key: string; readonly counters: readonly number[] };

type Line = LogEntry & { readonly writer: string };

/** The file in a measurement's directory with a program's `ProgramTable`, as gzipped JSON. */
export function tableFile(directory: string, key: string): string {
  return join(directory, `${key}.table`);
}

/** One process's view of the log. It keeps no descriptor, so that a snapshot can copy it. */
export class HitLog {
  private readonly path: string;
  private offset = 0;

  constructor(directory: string) {
    this.path = join(directory, 'log');
  }

  append(writer: string, entry: LogEntry): void {
    appendFileSync(this.path, `${JSON.stringify({ writer, ...entry })}\n`);
  }

  /** Returns the entries that all processes have appended since the previous call. */
  readNew(): Line[] {
    const file = openSync(this.path, 'a+');
    try {
      const bytes = Buffer.allocUnsafe(fstatSync(file).size - this.offset);
      const read = bytes.subarray(0, readSync(file, bytes, 0, bytes.length, this.offset));
      const end = read.lastIndexOf('\n') + 1;
      this.offset += end;
      return JSON.parse(`[${read.toString('utf8', 0, Math.max(0, end - 1)).replaceAll('\n', ',')}]`);
    } finally {
      closeSync(file);
    }
  }
}

import { printable } from './text/printable.ts';

/** A history file can't be read or written; the message says where, what is wrong and what to do. */
export class HistoryFileError extends Error {
  override readonly name = 'HistoryFileError';
  readonly path: string;
  /** The line number, starting at 1. Absent if the problem is not in a particular line. */
  readonly line: number | undefined;
  /** The message without the file and line. */
  readonly problem: string;

  constructor(path: string, line: number | undefined, problem: string, options?: ErrorOptions) {
    const shown = shortened(problem);
    super(printable(line === undefined ? `${path}: ${shown}` : `${path}:${line}: ${shown}`), options);
    this.path = path;
    this.line = line;
    this.problem = shown;
  }
}

/** Cuts the middle out of a message that quotes a long line. The advice is at its end. */
function shortened(problem: string): string {
  return problem.length <= 1_000 ? problem : `${problem.slice(0, 300)} ... ${problem.slice(-300)}`;
}

/** Thrown when a history does not fit in the memory of this process. */
export class HistoryTooLarge extends HistoryFileError {
  constructor(path: string, megabytes: number, line?: number) {
    super(
      path,
      line,
      `almost out of memory after reading ${megabytes} MB; raise the heap limit: NODE_OPTIONS=--max-old-space-size=16000`,
    );
  }
}

const HINTS: Readonly<Record<string, string>> = {
  ENOENT: 'no such file or directory; check the path',
  EACCES: 'permission denied; check who owns the file and its directory',
  EPERM: 'not permitted; check who owns the file and its directory',
  EISDIR: 'is a directory; name a file in it',
  ENOTDIR: 'a part of the path is not a directory; check the path',
  ENOSPC: 'the disk is full; free some space or write elsewhere',
  EDQUOT: 'the disk quota is used up; free some space or write elsewhere',
  EROFS: 'the file system is read-only; write elsewhere',
  EFBIG: 'the file would become too large for its file system; write elsewhere',
  EMFILE: 'too many open files; raise the limit (ulimit -n)',
  EIO: 'the disk reports an error',
};

/** Wraps an I/O error on a history file, adding the error code and advice. */
export function fileError(path: string, doing: 'read' | 'write', cause: unknown): HistoryFileError {
  const code = (cause as NodeJS.ErrnoException).code ?? '';
  const hint = HINTS[code] ?? (cause instanceof Error ? cause.message : String(cause));
  return new HistoryFileError(
    path,
    undefined,
    `can't ${doing} it: ${hint}${code === '' ? '' : ` (${code})`}`,
    {
      cause,
    },
  );
}

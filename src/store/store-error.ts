import { UsageError } from '../core/errors/usage-error.ts';

const HINTS: Readonly<Record<string, string>> = {
  EACCES: 'permission denied',
  EPERM: 'not permitted',
  EROFS: 'the file system is read-only',
  ENOSPC: 'the disk is full',
  EDQUOT: 'the disk quota is used up',
  ENOTDIR: 'a part of the path is not a directory',
  EEXIST: 'it is a file, not a directory',
  ENOENT: 'no such file or directory',
};

/** A disk takes nothing more, or the store can't be read. */
export class StoreError extends UsageError {
  /** The problem without the advice. */
  readonly problem: string;

  constructor(problem: string, cause?: unknown) {
    super(`${problem}; choose another directory with --store DIR`, { cause });
    this.problem = problem;
  }
}

/** Does something with files of the store; what goes wrong becomes a `StoreError`, one clear line. */
export function storing<T>(path: string, action: () => T): T {
  try {
    return action();
  } catch (cause) {
    // A history that is written says so in its own way.
    const code = codeOf(cause) ?? codeOf((cause as Error | undefined)?.cause);
    if (code === undefined) throw cause;
    throw new StoreError(
      `can't store runs in ${path}: ${HINTS[code] ?? (cause as Error).message} (${code})`,
      cause,
    );
  }
}

function codeOf(error: unknown): string | undefined {
  const code: unknown = (error as NodeJS.ErrnoException | undefined)?.code;
  return typeof code === 'string' ? code : undefined;
}

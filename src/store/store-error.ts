import { UsageError } from '../core/errors/usage-error.ts';

const HINTS: Readonly<Record<string, string>> = {
  EACCES: 'permission denied',
  EPERM: 'not permitted',
  EROFS: 'the file system is read-only',
  ENOSPC: 'the disk is full',
  EDQUOT: 'the disk quota is exceeded',
  ENOTDIR: 'a part of the path is not a directory',
  EEXIST: 'it is a file, not a directory',
  ENOENT: 'no such file or directory',
};

/** The store cannot be read or written, for example because the disk is full. */
export class StoreError extends UsageError {
  /** The problem without the advice. */
  readonly problem: string;

  constructor(problem: string, cause?: unknown) {
    super(`${problem}; choose another directory with --store DIR`, { cause });
    this.problem = problem;
  }
}

/** Runs an action on the store's files, and converts any system error to a one-line `StoreError`. */
export function withStoreErrors<T>(path: string, action: () => T): T {
  try {
    return action();
  } catch (cause) {
    // The history writer wraps system errors, so check the cause too.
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

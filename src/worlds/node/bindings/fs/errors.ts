import { FileError, type FileErrorCode } from '../../files/file-error.ts';
import { internals } from '../../realm/internals.ts';
import { errnoOf } from '../errno.ts';
import type { Owner } from '../owner.ts';

/** The system call and paths that an error message names. */
export interface CallNames {
  readonly syscall: string;
  readonly path?: string | undefined;
  readonly dest?: string | undefined;
}

/** A `FileError` from one of the several system calls that a Node function makes. */
export class StepError extends Error {
  readonly code: FileErrorCode;
  readonly names: CallNames;

  constructor(code: FileErrorCode, names: CallNames) {
    super(code);
    this.code = code;
    this.names = names;
  }
}

/** Runs `operation` as one system call of a larger operation. An error is labelled with `names`. */
export function step<T>(names: CallNames, operation: () => T): T {
  try {
    return operation();
  } catch (error) {
    throw error instanceof FileError ? new StepError(error.code, names) : error;
  }
}

/** Returns the result of `operation`, or the errno of the `FileError` that it throws. */
export function orErrno<T>(operation: () => T): T | number {
  try {
    return operation();
  } catch (error) {
    if (error instanceof FileError) return errnoOf(error.code);
    throw error;
  }
}

/** Converts a `FileError` or `StepError` to the error that Node's C++ would throw. Returns other errors unchanged. */
export function errorFor({ realm }: Owner, error: unknown, call: CallNames): unknown {
  if (!(error instanceof FileError || error instanceof StepError)) return error;
  const { syscall, path, dest } = error instanceof StepError ? error.names : call;
  const { code } = error;
  const errno = errnoOf(code);
  const [, text] = internals().binding('uv').getErrorMap().get(errno);
  const pathSuffix = path === undefined ? '' : ` '${path}'${dest === undefined ? '' : ` -> '${dest}'`}`;
  const converted = new realm.global.Error(`${code}: ${text}, ${syscall}${pathSuffix}`);
  Object.assign(converted, { errno, code, syscall });
  if (path !== undefined) converted.path = path;
  if (dest !== undefined) converted.dest = dest;
  return converted;
}

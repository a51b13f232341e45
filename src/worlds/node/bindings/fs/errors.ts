import { FileError, type FileErrorCode } from '../../files/file-error.ts';
import { internals } from '../../realm/internals.ts';
import { errnoOf } from '../errno.ts';
import type { Owner } from '../owner.ts';

/** Names in the error of a failed call. */
export interface CallNames {
  readonly syscall: string;
  readonly path?: string | undefined;
  readonly dest?: string | undefined;
}

/** `FileError` of one of the system calls that a function of Node consists of. */
export class StepError extends Error {
  readonly code: FileErrorCode;
  readonly names: CallNames;

  constructor(code: FileErrorCode, names: CallNames) {
    super(code);
    this.code = code;
    this.names = names;
  }
}

/** Calls `act` as one of several system calls; its error has the names of this one. */
export function step<T>(names: CallNames, act: () => T): T {
  try {
    return act();
  } catch (error) {
    throw error instanceof FileError ? new StepError(error.code, names) : error;
  }
}

/** Answer of `act`, or the number of the `FileError` that it throws. */
export function orErrno<T>(act: () => T): T | number {
  try {
    return act();
  } catch (error) {
    if (error instanceof FileError) return errnoOf(error.code);
    throw error;
  }
}

/** Turns a `FileError` into the error that Node's C++ makes for a program. Other errors stay as they are. */
export function errorFor({ realm }: Owner, error: unknown, call: CallNames): unknown {
  if (!(error instanceof FileError || error instanceof StepError)) return error;
  const { syscall, path, dest } = error instanceof StepError ? error.names : call;
  const { code } = error;
  const errno = errnoOf(code);
  const [, text] = internals().binding('uv').getErrorMap().get(errno);
  const where = path === undefined ? '' : ` '${path}'${dest === undefined ? '' : ` -> '${dest}'`}`;
  const made = new realm.global.Error(`${code}: ${text}, ${syscall}${where}`);
  Object.assign(made, { errno, code, syscall });
  if (path !== undefined) made.path = path;
  if (dest !== undefined) made.dest = dest;
  return made;
}

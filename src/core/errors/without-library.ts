import { KOFFI } from '../runtime/koffi.ts';
import { UsageError } from './usage-error.ts';

/** Returns advice if the error means that libc cannot be called, otherwise null. */
export function withoutLibrary(error: unknown): string | null {
  const { code = '', message } = error as NodeJS.ErrnoException;
  if (code.endsWith('MODULE_NOT_FOUND') && message.includes(`'${KOFFI}'`))
    return `the npm package ${KOFFI} is missing: Momus was installed without its optional dependencies (--omit=optional), on another kind of machine, or there is none for this one`;
  return message.includes('libc.so.6')
    ? 'this machine has no GNU C library, as in images of Alpine Linux: take one of Debian, for example'
    : null;
}

/** Rethrows the error, as a `UsageError` with advice if it means that libc cannot be called. */
export function refuseWithoutLibrary(error: unknown): never {
  const why = withoutLibrary(error);
  throw why === null ? error : new UsageError(why);
}

import { KOFFI } from '../runtime/koffi.ts';
import { UsageError } from './usage-error.ts';

/** Returns advice if the error means that libc cannot be called, otherwise null. */
export function withoutLibrary(error: unknown): string | null {
  const { code = '', message } = error as NodeJS.ErrnoException;
  if (code.endsWith('MODULE_NOT_FOUND') && message.includes(`'${KOFFI}'`))
    return `the npm package ${KOFFI} is missing: Momus was installed without its optional dependencies (--omit=optional), or on a different platform, or the package does not support this platform`;
  return message.includes('libc.so.6')
    ? 'this machine has no GNU C library, as on Alpine Linux; use a distribution with glibc, such as Debian'
    : null;
}

/** Rethrows the error, as a `UsageError` with advice if it means that libc cannot be called. */
export function rethrowLibcError(error: unknown): never {
  const advice = withoutLibrary(error);
  throw advice === null ? error : new UsageError(advice);
}

import { ERRNO } from './errno.ts';

/** An error that ends a system call, thrown anywhere in its handler. Nothing that the handler did before is undone. */
export class CallError extends Error {
  readonly errno: number;

  constructor(errno: number) {
    super(`errno ${-errno}`);
    this.errno = errno;
  }
}

/** The program gave an address at which it has no such memory. */
export const badAddress = (): CallError => new CallError(ERRNO.EFAULT);

import { ERRNO } from './errno.ts';

/** Fails a system call from anywhere in its handler. The handler's earlier effects are not undone. */
export class CallError extends Error {
  readonly errno: number;

  constructor(errno: number) {
    super(`errno ${-errno}`);
    this.errno = errno;
  }
}

/** EFAULT: the program passed an address that is not mapped. */
export const badAddress = (): CallError => new CallError(ERRNO.EFAULT);

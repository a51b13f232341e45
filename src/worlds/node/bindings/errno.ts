import type { NetworkError } from '../../sim/sockets/errors.ts';
import type { FileErrorCode } from '../files/file-error.ts';
import { internals } from '../realm/internals.ts';

/** Answer of a binding without an error. */
export const OK = 0;

/** Errors of the network, and those that libuv adds. */
export type Errno =
  | NetworkError
  | ('EOF' | 'EALREADY' | 'EBADF' | 'ECANCELED' | 'ENOBUFS' | 'ENOTSUP' | 'EAI_NONAME');

/** Number of an error in Node's library. */
export function errnoOf(error: Errno | FileErrorCode): number {
  return internals().binding('uv')[`UV_${error}`];
}

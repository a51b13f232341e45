import type { NetworkError } from '../../sim/sockets/errors.ts';

/** Errors as a system call gives them (errno(3)). */
export const ERRNO = {
  ...{
    EPERM: -1,
    ENOENT: -2,
    ESRCH: -3,
    EINTR: -4,
    EIO: -5,
    ENXIO: -6,
    E2BIG: -7,
    ENOEXEC: -8,
    EBADF: -9,
    ECHILD: -10,
    EAGAIN: -11,
  },
  ...{
    ENOMEM: -12,
    EACCES: -13,
    EFAULT: -14,
    EBUSY: -16,
    EEXIST: -17,
    EXDEV: -18,
    ENODEV: -19,
    ENOTDIR: -20,
    EISDIR: -21,
    EINVAL: -22,
    EMFILE: -24,
    ENOTTY: -25,
    EFBIG: -27,
    ENOSPC: -28,
    ESPIPE: -29,
    EROFS: -30,
  },
  ...{
    EPIPE: -32,
    ERANGE: -34,
    EDEADLK: -35,
    ENAMETOOLONG: -36,
    ENOSYS: -38,
    ENOTEMPTY: -39,
    ELOOP: -40,
    EILSEQ: -84,
    ENOTSOCK: -88,
    EDESTADDRREQ: -89,
    EMSGSIZE: -90,
    EPROTOTYPE: -91,
    EOPNOTSUPP: -95,
  },
  ...{
    EAFNOSUPPORT: -97,
    EADDRINUSE: -98,
    EADDRNOTAVAIL: -99,
    ENETUNREACH: -101,
    ECONNABORTED: -103,
    ECONNRESET: -104,
  },
  ...{ EISCONN: -106, ENOTCONN: -107, ETIMEDOUT: -110, ECONNREFUSED: -111, EHOSTUNREACH: -113 },
  ...{ EALREADY: -114, EINPROGRESS: -115 },
} as const;

export function errnoOf(error: NetworkError): number {
  return ERRNO[error];
}

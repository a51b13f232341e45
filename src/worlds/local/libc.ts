import { rethrowLibcError } from '../../core/errors/without-library.ts';
import { openKoffi } from '../../core/runtime/koffi.ts';
import { bindPtrace, bindWaitpid, openLibc } from '../../core/runtime/libc.ts';
import { type Nanos, SECOND } from '../../core/world/nanos.ts';

/** Writes to another process's memory regardless of page protection, stopping the process briefly. */
export interface Ptrace {
  /** Returns false if the process does not exist. Throws if the kernel denies access. */
  write(pid: number, address: number, bytes: Uint8Array): boolean;
}

const PTRACE_PEEKDATA = 2;
const PTRACE_POKEDATA = 5;
const PTRACE_ATTACH = 16;
const PTRACE_DETACH = 17;
const __WALL = 0x40000000;
const WORD = 8;
const ESRCH = 3;

/**
 * Loads ptrace(2) from libc. Each write is synchronous, because a tracee belongs to the thread that attached it, and no
 * other code may reap the stop that attaching causes.
 */
export async function loadPtrace(): Promise<Ptrace> {
  const { koffi } = openLibrary();
  const ptrace = bindPtrace();
  const waitpid = bindWaitpid();
  const call = (request: number, pid: number, address: number | bigint, data: bigint): bigint => {
    koffi.errno(0);
    const result = BigInt(ptrace(request, pid, address, data));
    const errno = koffi.errno();
    if (result === -1n && errno !== 0)
      throw Object.assign(new Error(`ptrace ${request} of ${pid}: errno ${errno}`), { errno });
    return result;
  };
  return {
    write(pid, address, bytes) {
      try {
        call(PTRACE_ATTACH, pid, 0, 0n);
      } catch (error) {
        if ((error as { errno?: number }).errno === ESRCH) return false;
        throw error;
      }
      try {
        if (waitpid(pid, 0, __WALL) !== pid) return false;
        const first = Math.floor(address / WORD) * WORD;
        const words = Math.ceil((address + bytes.length - first) / WORD);
        const view = new DataView(new ArrayBuffer(words * WORD));
        // ptrace writes whole words, so read the surrounding bytes first.
        for (let i = 0; i < words; i++) {
          view.setBigInt64(i * WORD, call(PTRACE_PEEKDATA, pid, first + i * WORD, 0n), true);
        }
        new Uint8Array(view.buffer).set(bytes, address - first);
        for (let i = 0; i < words; i++)
          call(PTRACE_POKEDATA, pid, first + i * WORD, view.getBigUint64(i * WORD, true));
        return true;
      } finally {
        call(PTRACE_DETACH, pid, 0, 0n);
      }
    },
  };
}

/** libc functions that Node does not expose. Each returns -1 on failure. */
export interface Libc {
  ioctl(fd: number, request: number, argument: Uint8Array): number;
  /** `fds` are `struct pollfd`s, `timeout` a `struct timespec`. */
  ppoll(fds: Uint8Array, count: number, timeout: Uint8Array, noMask: null): number;
  read(fd: number, into: Uint8Array, length: number): number;
  write(fd: number, from: Uint8Array, length: number): number;
  flock(fd: number, operation: number): number;
  setns(fd: number, kind: number): number;
  mkfifo(path: string, mode: number): number;
}

export async function loadLibc(): Promise<Libc> {
  const { libc } = openLibrary();
  return {
    ioctl: libc.func('int ioctl(int fd, unsigned long request, void *argument)'),
    ppoll: libc.func('int ppoll(void *fds, unsigned long count, void *timeout, void *mask)'),
    read: libc.func('long read(int fd, void *into, unsigned long length)'),
    write: libc.func('long write(int fd, void *from, unsigned long length)'),
    flock: libc.func('int flock(int fd, int operation)'),
    setns: libc.func('int setns(int fd, int kind)'),
    mkfifo: libc.func('int mkfifo(const char *path, unsigned int mode)'),
  };
}

/** Ignored errors: the file system has no extended attributes, or the user may not set them. */
const IGNORED_XATTR_ERRORS = ['EOPNOTSUPP', 'EPERM'];

/** Loads a wrapper of lsetxattr(2), which sets an extended attribute if the file system and permissions allow it. */
export function loadSetAttribute(): (file: string, name: string, value: Uint8Array) => void {
  const { koffi, libc } = openLibrary();
  const set = libc.func(
    'int lsetxattr(const char *path, const char *name, void *value, unsigned long size, int flags)',
  );
  return (file, name, value) => {
    if (set(file, name, value, value.length, 0) === 0) return;
    const errno = koffi.errno();
    if (!IGNORED_XATTR_ERRORS.some((code) => koffi.os.errno[code] === errno))
      throw new Error(`${file} can't have the attribute ${name}: errno ${errno}`);
  };
}

/**
 * Loads a reader of CLOCK_REALTIME that is more precise than Node's. It returns ns since `epoch`, a Unix time in
 * seconds. Like a server, it reads the clock through libc and the vDSO.
 */
export async function loadWallClock(epoch: number): Promise<() => Nanos> {
  const { libc } = openLibrary();
  const read = libc.func('int clock_gettime(int clock, void *time)');
  const time = new BigInt64Array(2);
  return () => {
    read(0, time);
    return (Number(time[0]) - epoch) * SECOND + Number(time[1]);
  };
}

/** Loads koffi and libc on demand. No other module of this world loads koffi. */
function openLibrary() {
  try {
    return { koffi: openKoffi(), libc: openLibc() };
  } catch (error) {
    return rethrowLibcError(error);
  }
}

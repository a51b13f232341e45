import { openKoffi } from '../../../core/runtime/koffi.ts';
import { bindPtrace, bindWaitpid, openLibc, type Waitpid } from '../../../core/runtime/libc.ts';
import type { ResourceLimit } from '../kernel/resource-limits.ts';
import { AT_FDCWD, CALL } from './calls.ts';
import { numberedCall } from './system-calls.ts';

/** The errno for "no such process" (errno(3)). */
export const ESRCH = 3;

const koffi = openKoffi();
const libc = openLibc();

/** Bindings of libc's tracing functions. Each returns -1 on failure. */
export const ptrace: (request: number, tid: number, address: number, data: number) => number = bindPtrace();
export const ptraceWith: (request: number, tid: number, address: number, data: Uint8Array) => number =
  libc.func('int64_t ptrace(int64_t request, int tid, uint64_t address, void *data)');
export const waitpid: Waitpid = bindWaitpid();
export const kill: (pid: number, signal: number) => number = libc.func('int kill(int pid, int signal)');

/** Whether the last call failed with EINTR. */
export function wasInterrupted(): boolean {
  const EINTR = 4;
  return koffi.errno() === EINTR;
}

const callWithPath: (call: number, folder: number, path: string, mode: number, device: number) => number =
  libc.func('int64_t syscall(int64_t call, int64_t folder, str path, int64_t mode, int64_t device)');

/** Creates the file of a Unix socket. Returns whether that succeeded. */
export function makeSocket(path: string): boolean {
  const SOCKET = 0o140777;
  return Number(callWithPath(CALL.mknodat, AT_FDCWD, path, SOCKET, 0)) === 0;
}

const statPath: (call: number, folder: number, path: string, into: Uint8Array, flags: number) => number =
  libc.func('int64_t syscall(int64_t call, int64_t folder, str path, void *into, int64_t flags)');

/** Fills a `struct stat` for a path. Returns 0 or a negative errno. */
export function statInto(path: string, followsLink: boolean, into: Uint8Array): number {
  const AT_SYMLINK_NOFOLLOW = 0x100;
  const result = Number(
    statPath(CALL.newfstatat, AT_FDCWD, path, into, followsLink ? 0 : AT_SYMLINK_NOFOLLOW),
  );
  return result === 0 ? 0 : -koffi.errno();
}

/** Sends a signal to one thread of a process. */
export function signalThread(pid: number, tid: number, signal: number): void {
  numberedCall(CALL.tgkill, pid, tid, signal);
}

const word = Buffer.allocUnsafeSlow(128);
const wordAt = Number(koffi.address(word));

/** The address of a thread's robust futex list, or 0. */
export function robustListOf(tid: number): number {
  const LENGTH = 8;
  const result = numberedCall(CALL.get_robust_list, tid, wordAt, wordAt + LENGTH);
  return Number(result) === 0 ? Number(word.readBigUInt64LE(0)) : 0;
}

const prlimit: (
  pid: number,
  resource: number,
  next: BigUint64Array | null,
  before: BigUint64Array,
) => number = libc.func('int prlimit(int pid, int resource, void *next, void *before)');

/** Returns a resource limit of a process (prlimit(2)), and replaces it if `next` is given. Throws on failure. */
export function limitOf(pid: number, resource: number, next?: ResourceLimit): ResourceLimit {
  const before = new BigUint64Array(2);
  if (prlimit(pid, resource, next ? BigUint64Array.of(next.soft, next.hard) : null, before) !== 0)
    throw new Error(`cannot set resource limit ${resource} of process ${pid}: errno ${koffi.errno()}`);
  return { soft: before[0]!, hard: before[1]! };
}

/** Yields the CPU. */
export function yieldCpu(): void {
  numberedCall(CALL.sched_yield);
}

/** sigaction(2), with glibc's `struct sigaction`. */
export const sigaction: (signal: number, action: Uint8Array | null, before: Uint8Array | null) => number =
  libc.func('int sigaction(int signal, void *action, void *before)');

/**
 * Suppresses SIGCHLD for ptrace stops, since Node.js's handler would run at every stop. Exits are still signalled. Node.js undoes this when it
 * installs that handler for one of its own children.
 */
export function ignoreStops(): void {
  const SIGCHLD = 17;
  const FLAGS = 136;
  const SA_NOCLDSTOP = 1;
  const action = Buffer.allocUnsafeSlow(152);
  sigaction(SIGCHLD, null, action);
  action.writeInt32LE(action.readInt32LE(FLAGS) | SA_NOCLDSTOP, FLAGS);
  sigaction(SIGCHLD, action, null);
}

const vmRead: VmCall = libc.func(
  'int64_t process_vm_readv(int pid, uint64_t local, uint64_t n, uint64_t remote, uint64_t m, uint64_t flags)',
);
const vmWrite: VmCall = libc.func(
  'int64_t process_vm_writev(int pid, uint64_t local, uint64_t n, uint64_t remote, uint64_t m, uint64_t flags)',
);
type VmCall = (pid: number, local: number, n: 1, remote: number, m: 1, flags: 0) => number;

const posixSpawn: (
  pid: Int32Array,
  path: string,
  actions: null,
  attributes: Uint8Array,
  args: Uint8Array,
  env: Uint8Array,
) => number = libc.func(
  'int posix_spawn(void *pid, const char *path, void *actions, void *attributes, void *args, void *env)',
);

/** A `posix_spawnattr_t` that resets all signal actions and the signal mask, regardless of how Momus was started. */
const DEFAULT_SIGNALS = Buffer.allocUnsafeSlow(512).fill(0);
const [POSIX_SPAWN_SETSIGDEF, POSIX_SPAWN_SETSIGMASK] = [4, 8];
DEFAULT_SIGNALS.writeInt16LE(POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETSIGMASK, 0);
DEFAULT_SIGNALS.fill(0xff, 8, 8 + 128);

const pipe2: (fds: Int32Array, flags: number) => number = libc.func('int pipe2(void *fds, int flags)');
const setDescriptorFlags: (fd: number, command: 2, flags: number) => number = libc.func(
  'int fcntl(int fd, int command, int flags)',
);
const closeDescriptor: (fd: number) => number = libc.func('int close(int fd)');
const openFile: (path: string, flags: number, mode: number) => number = libc.func(
  'int open(const char *path, int flags, int mode)',
);
const mapMemory: (
  at: null,
  length: number,
  protection: number,
  flags: number,
  fd: number,
  offset: 0,
) => unknown = libc.func(
  'void *mmap(void *at, uint64_t length, int protection, int flags, int fd, int64_t offset)',
);
const unmapMemory: (at: unknown, length: number) => number = libc.func(
  'int munmap(void *at, uint64_t length)',
);

/** A `struct iovec`, padded so that V8 keeps it outside of its heap. */
export class Iovec {
  private readonly words = new Uint32Array(Buffer.allocUnsafeSlow(128).fill(0).buffer);
  readonly address = addressOf(this.words);

  constructor(base: number, length = 0) {
    this.base = base;
    this.length = length;
  }

  set base(address: number) {
    this.words[0] = address;
    this.words[1] = address / 2 ** 32;
  }

  set length(bytes: number) {
    this.words[2] = bytes;
  }
}

/** The size of the transfer buffer. */
const BUFFER_BYTES = 1 << 20;

// These buffers are outside V8's heap and never move, so their addresses stay valid.
const buffer = Buffer.allocUnsafeSlow(BUFFER_BYTES);
const bufferWords = new Int32Array(buffer.buffer, 0, 4);
const localIovec = new Iovec(addressOf(buffer));
const remoteIovec = new Iovec(0);

/** The address of a buffer that lies outside of V8's heap. */
export function addressOf(view: ArrayBufferView): number {
  return Number(koffi.address(view));
}

/** Copies between `buffer` and a process. Returns the number of bytes, or -1. */
function transfer(call: VmCall, pid: number, address: number, length: number): number {
  localIovec.length = length;
  remoteIovec.base = address;
  remoteIovec.length = length;
  return Number(call(pid, localIovec.address, 1, remoteIovec.address, 1, 0));
}

/** Reads a process's memory, up to the first unmapped byte. The next call overwrites the returned buffer. */
export function readMemory(pid: number, address: number, length: number): Buffer {
  const capped = Math.min(length, BUFFER_BYTES);
  return buffer.subarray(0, capped <= 0 ? 0 : Math.max(0, transfer(vmRead, pid, address, capped)));
}

/** Reads up to four 32-bit words without an allocation; null for a bad address. The next call overwrites them. */
export function readWords(pid: number, address: number, count: 1 | 4): Int32Array | null {
  return transfer(vmRead, pid, address, 4 * count) === 4 * count ? bufferWords : null;
}

/** Reads a C string of fewer than 256 ASCII characters, as most paths are; null for anything else. */
export function readShortText(pid: number, address: number): string | null {
  const length = transfer(vmRead, pid, address, 256);
  for (let i = 0; i < length && buffer[i]! < 0x80; i++)
    if (buffer[i] === 0) return buffer.toString('latin1', 0, i);
  return null;
}

/** Writes to a process's memory. Returns false if the memory is not writable by that process. */
export function writeMemory(pid: number, address: number, bytes: Uint8Array): boolean {
  for (let at = 0; at < bytes.length; at += BUFFER_BYTES) {
    const part = bytes.length <= BUFFER_BYTES ? bytes : bytes.subarray(at, at + BUFFER_BYTES);
    buffer.set(part);
    if (transfer(vmWrite, pid, address + at, part.length) !== part.length) return false;
  }
  return true;
}

/** Builds a null-terminated array of C strings. The caller must keep `kept`, the strings' buffers, alive while the array is in use. */
function strings(texts: readonly string[]): { readonly array: Uint8Array; readonly kept: readonly Buffer[] } {
  const kept = texts.map((text) => {
    const bytes = Buffer.allocUnsafeSlow(Math.max(128, Buffer.byteLength(text) + 1)).fill(0);
    bytes.write(text);
    return bytes;
  });
  const array = Buffer.allocUnsafeSlow(Math.max(128, 8 * (texts.length + 1))).fill(0);
  for (const [i, bytes] of kept.entries()) array.writeBigUInt64LE(koffi.address(bytes), 8 * i);
  return { array, kept };
}

/**
 * Starts a shell that blocks until `free` is called or this process exits. Node.js does not know about this child, so it cannot consume the
 * child's wait statuses.
 */
export function spawnWaiting(): { readonly pid: number; free(): void } {
  const O_CLOEXEC = 0o2000000;
  const pipe = new Int32Array(2);
  if (pipe2(pipe, O_CLOEXEC) !== 0) throw new Error(`no pipe: errno ${koffi.errno()}`);
  const [output, input] = pipe as unknown as [number, number];
  setDescriptorFlags(output, 2, 0);
  const pid = new Int32Array(1);
  const args = strings(['sh', '-c', `read x </proc/self/fd/${output}`]);
  const env = strings([]);
  const error = posixSpawn(pid, '/bin/sh', null, DEFAULT_SIGNALS, args.array, env.array);
  closeDescriptor(output);
  if (error !== 0) {
    closeDescriptor(input);
    throw new Error(`/bin/sh can't be started: errno ${error}`);
  }
  return { pid: pid[0]!, free: () => void closeDescriptor(input) };
}

/** Maps a file into this process as shared memory. */
export function mapFile(path: string, length: number): { readonly bytes: ArrayBuffer; unmap(): void } {
  const READ_WRITE = 3;
  const MAP_SHARED = 1;
  const fd = openFile(path, 2 | 0o2000000, 0);
  const at = fd < 0 ? null : mapMemory(null, length, READ_WRITE, MAP_SHARED, fd, 0);
  if (fd >= 0) closeDescriptor(fd);
  if (at === null) throw new Error(`${path} can't be mapped: errno ${koffi.errno()}`);
  return { bytes: koffi.view(at, length), unmap: () => void unmapMemory(at, length) };
}

/** Returns the offset of the first byte at or after `at` that is not in a hole, or null if there is none (SEEK_DATA). */
export function nextData(fd: number, at: number): number | null {
  const SEEK_DATA = 3;
  const offset = numberedCall(CALL.lseek, fd, at, SEEK_DATA);
  return offset < 0 ? null : offset;
}

import { openKoffi } from '../../../core/runtime/koffi.ts';
import { loadWaitpid, type Waitpid } from '../../../core/runtime/waitpid.ts';
import type { ResourceLimit } from '../kernel/resource-limits.ts';
import { AT_FDCWD, CALL } from './calls.ts';

/** Errors by their numbers (errno(3)). */
export const ESRCH = 3;

const koffi = openKoffi();
const libc = koffi.load('libc.so.6');

/** Functions of the C library by which one process traces another. Each returns the result of the call; -1 is failure. */
export const ptrace: (request: number, tid: number, address: number, data: number) => number = libc.func(
  'int64_t ptrace(int64_t request, int tid, uint64_t address, uint64_t data)',
);
export const ptraceWith: (request: number, tid: number, address: number, data: Uint8Array) => number =
  libc.func('int64_t ptrace(int64_t request, int tid, uint64_t address, void *data)');
export const waitpid: Waitpid = loadWaitpid();
export const kill: (pid: number, signal: number) => number = libc.func('int kill(int pid, int signal)');

/** Whether the last call failed with EINTR. */
export function wasInterrupted(): boolean {
  const EINTR = 4;
  return koffi.errno() === EINTR;
}

const systemCall: (call: number, a: number, b: number, c: number, d: number) => number = libc.func(
  'int64_t syscall(int64_t call, int64_t a, int64_t b, int64_t c, int64_t d)',
);

const callWithPath: (call: number, folder: number, path: string, mode: number, device: number) => number =
  libc.func('int64_t syscall(int64_t call, int64_t folder, str path, int64_t mode, int64_t device)');

/** Makes the file of a Unix socket. False if it can't be made. */
export function makeSocket(path: string): boolean {
  const SOCKET = 0o140777;
  return Number(callWithPath(CALL.mknodat, AT_FDCWD, path, SOCKET, 0)) === 0;
}

const statPath: (call: number, folder: number, path: string, into: Uint8Array, flags: number) => number =
  libc.func('int64_t syscall(int64_t call, int64_t folder, str path, void *into, int64_t flags)');

/** Fills a `struct stat` with the attributes of a file. Gives 0, or an error as the kernel does: -2 for ENOENT. */
export function attributesOf(path: string, followsLink: boolean, into: Uint8Array): number {
  const AT_SYMLINK_NOFOLLOW = 0x100;
  const result = Number(
    statPath(CALL.newfstatat, AT_FDCWD, path, into, followsLink ? 0 : AT_SYMLINK_NOFOLLOW),
  );
  return result === 0 ? 0 : -koffi.errno();
}

/** Sends a signal to one thread of a process. */
export function signalThread(pid: number, tid: number, signal: number): void {
  systemCall(CALL.tgkill, pid, tid, signal, 0);
}

const word = Buffer.allocUnsafeSlow(128);
const wordAt = Number(koffi.address(word));

/** Where a thread has the list of the locks that it holds; 0: nowhere. */
export function robustListOf(tid: number): number {
  const LENGTH = 8;
  const result = systemCall(CALL.get_robust_list, tid, wordAt, wordAt + LENGTH, 0);
  return Number(result) === 0 ? Number(word.readBigUInt64LE(0)) : 0;
}

const prlimit: (
  pid: number,
  resource: number,
  next: BigUint64Array | null,
  before: BigUint64Array,
) => number = libc.func('int prlimit(int pid, int resource, void *next, void *before)');

/** Gives a limit that a process has (getrlimit(2)), and sets the `next` one if there is one. Throws where that is refused. */
export function limitOf(pid: number, resource: number, next?: ResourceLimit): ResourceLimit {
  const before = new BigUint64Array(2);
  if (prlimit(pid, resource, next ? BigUint64Array.of(next.soft, next.hard) : null, before) !== 0)
    throw new Error(`limit ${resource} of process ${pid} is refused: errno ${koffi.errno()}`);
  return { soft: before[0]!, hard: before[1]! };
}

/** Lets others have the processor. */
export function giveWay(): void {
  systemCall(CALL.sched_yield, 0, 0, 0, 0);
}

/** sigaction(2), with glibc's `struct sigaction`. */
export const actOnSignal: (signal: number, action: Uint8Array | null, before: Uint8Array | null) => number =
  libc.func('int sigaction(int signal, void *action, void *before)');

/**
 * Suppresses SIGCHLD for ptrace stops, since Node's handler would run at each. Exits are still signalled. Node undoes this when it
 * installs that handler for a child of its own.
 */
export function ignoreStops(): void {
  const SIGCHLD = 17;
  const FLAGS = 136;
  const SA_NOCLDSTOP = 1;
  const action = Buffer.allocUnsafeSlow(152);
  actOnSignal(SIGCHLD, null, action);
  action.writeInt32LE(action.readInt32LE(FLAGS) | SA_NOCLDSTOP, FLAGS);
  actOnSignal(SIGCHLD, action, null);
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

/** Of a `posix_spawnattr_t`: all signals do what they do by default, and none is blocked, however Momus was started. */
const NEW_SIGNALS = Buffer.allocUnsafeSlow(512).fill(0);
const [POSIX_SPAWN_SETSIGDEF, POSIX_SPAWN_SETSIGMASK] = [4, 8];
NEW_SIGNALS.writeInt16LE(POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETSIGMASK, 0);
NEW_SIGNALS.fill(0xff, 8, 8 + 128);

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

/** Bytes that cross at once. */
const ROOM = 1 << 20;

// Behind these lie blocks outside of V8's heap, which never move, so their addresses are good for ever.
const room = Buffer.allocUnsafeSlow(ROOM);
const roomWords = new Int32Array(room.buffer, 0, 4);
const here = new Iovec(addressOf(room));
const there = new Iovec(0);

/** The address of a buffer that lies outside of V8's heap. */
export function addressOf(buffer: ArrayBufferView): number {
  return Number(koffi.address(buffer));
}

/** Copies between `room` and a process. Returns the number of bytes, or -1. */
function transfer(call: VmCall, pid: number, address: number, length: number): number {
  here.length = length;
  there.base = address;
  there.length = length;
  return Number(call(pid, here.address, 1, there.address, 1, 0));
}

/** Reads the memory of a process; fewer bytes than asked for where it has no more. What is given is overwritten by the next call. */
export function readMemory(pid: number, address: number, length: number): Buffer {
  const asked = Math.min(length, ROOM);
  return room.subarray(0, asked <= 0 ? 0 : Math.max(0, transfer(vmRead, pid, address, asked)));
}

/** Reads up to four 32-bit words without an allocation; null for a bad address. The next call overwrites them. */
export function readWords(pid: number, address: number, count: 1 | 4): Int32Array | null {
  return transfer(vmRead, pid, address, 4 * count) === 4 * count ? roomWords : null;
}

/** Reads a C string of fewer than 256 ASCII characters, as most paths are; null for anything else. */
export function readShortText(pid: number, address: number): string | null {
  const length = transfer(vmRead, pid, address, 256);
  for (let i = 0; i < length && room[i]! < 0x80; i++) if (room[i] === 0) return room.toString('latin1', 0, i);
  return null;
}

/** Writes to memory that the process itself may write; false where it may not. */
export function writeMemory(pid: number, address: number, bytes: Uint8Array): boolean {
  for (let at = 0; at < bytes.length; at += ROOM) {
    const part = bytes.length <= ROOM ? bytes : bytes.subarray(at, at + ROOM);
    room.set(part);
    if (transfer(vmWrite, pid, address + at, part.length) !== part.length) return false;
  }
  return true;
}

/** A null-terminated array of C strings, and what it points to. */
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
 * Starts a shell that waits until `free` is called, and ends by itself when this process is gone. It is a child of this process
 * of which Node knows nothing, so that nobody else takes the news of its stops.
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
  const error = posixSpawn(pid, '/bin/sh', null, NEW_SIGNALS, args.array, env.array);
  closeDescriptor(output);
  if (error !== 0) {
    closeDescriptor(input);
    throw new Error(`/bin/sh can't be started: errno ${error}`);
  }
  return { pid: pid[0]!, free: () => void closeDescriptor(input) };
}

/** Memory of this process that is also the content of a file. */
export function mapFile(path: string, length: number): { readonly bytes: ArrayBuffer; unmap(): void } {
  const READ_WRITE = 3;
  const MAP_SHARED = 1;
  const fd = openFile(path, 2 | 0o2000000, 0);
  const at = fd < 0 ? null : mapMemory(null, length, READ_WRITE, MAP_SHARED, fd, 0);
  if (fd >= 0) closeDescriptor(fd);
  if (at === null) throw new Error(`${path} can't be mapped: errno ${koffi.errno()}`);
  return { bytes: koffi.view(at, length), unmap: () => void unmapMemory(at, length) };
}

/** The offset of the first byte from `at` on that is not in a hole; null if there is none. */
export function nextData(fd: number, at: number): number | null {
  const SEEK_DATA = 3;
  const offset = systemCall(CALL.lseek, fd, at, SEEK_DATA, 0);
  return offset < 0 ? null : offset;
}

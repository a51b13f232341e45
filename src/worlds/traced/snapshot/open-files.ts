import { closeSync, openSync, readdirSync, readFileSync, readlinkSync, statSync } from 'node:fs';
import { AT_FDCWD } from '../trace/calls.ts';
import { checkedCall, systemCall } from '../trace/system-calls.ts';
import type { Injector } from './injector.ts';

const O_ACCMODE = 3;
const O_NOFOLLOW = 0o400000;
const O_CLOEXEC = 0o2000000;
const O_PATH = 0o10000000;
/** Includes O_DIRECTORY, as in Linux. */
const O_TMPFILE = 0o20200000;
const F_SETFL = 4;
const F_SETLK = 6;
const F_OFD_SETLK = 37;
const LOCK_NB = 4;
const KCMP_FILE = 0;

/** The suffix of an unlinked file's path in /proc. */
export const DELETED = ' (deleted)';

interface Lock {
  readonly kind: string;
  readonly mode: 'READ' | 'WRITE' | 'UNLOCK';
  readonly start: bigint;
  /** 0 means up to the end of the file. */
  readonly length: bigint;
}

/** A descriptor of a real file or directory. Real sockets and pipes are only placeholders for emulated ones, and need no restoring. */
export interface OpenFile {
  readonly pid: number;
  readonly fd: number;
  readonly path: string;
  readonly inode: number;
  readonly isRemoved: boolean;
  readonly position: number;
  readonly flags: number;
  readonly locks: readonly Lock[];
}

/** The open files of a process. */
export function openFilesOf(pid: number): OpenFile[] {
  return readdirSync(`/proc/${pid}/fd`).flatMap((name) => {
    const link = `/proc/${pid}/fd/${name}`;
    // The descriptor that this process used to list its own /proc directory is already closed.
    const stats = statSync(link, { throwIfNoEntry: false });
    if (stats === undefined || !(stats.isFile() || stats.isDirectory())) return [];
    const path = readlinkSync(link);
    if (!path.startsWith('/')) return [];
    const info = readFileSync(`/proc/${pid}/fdinfo/${name}`, 'latin1');
    const [, position, flags] = /^pos:\s*(\d+)\nflags:\s*(\d+)/.exec(info)!;
    const locks = [...info.matchAll(/^lock:.*/gm)].map(([line]) => lockOf(line));
    const isRemoved = path.endsWith(DELETED);
    const state = { position: Number(position), flags: Number.parseInt(flags!, 8), locks };
    return [{ pid, fd: Number(name), path, inode: stats.ino, isRemoved, ...state }];
  });
}

/** Parses a line such as `lock: 1: POSIX ADVISORY WRITE 359 00:13:11691 0 EOF` (proc(5)). */
function lockOf(line: string): Lock {
  const [, , kind = '', , mode, , , first = '', last = ''] = line.trim().split(/\s+/);
  if (!['POSIX', 'FLOCK', 'OFDLCK'].includes(kind) || (mode !== 'READ' && mode !== 'WRITE'))
    throw new Error(`unsupported ${line}`);
  const start = BigInt(first);
  return { kind, mode, start, length: last === 'EOF' ? 0n : BigInt(last) - start + 1n };
}

/**
 * Maps each descriptor that shares its open file description to the first descriptor with that description. Throws if a shared
 * description owns a lock.
 */
export function sharedAmong(files: readonly OpenFile[]): Map<OpenFile, OpenFile> {
  const isSame = (a: OpenFile, b: OpenFile) =>
    a.inode === b.inode && checkedCall('kcmp', a.pid, b.pid, KCMP_FILE, a.fd, b.fd) === 0;
  const shared = files.filter((file) => files.some((other) => other !== file && isSame(file, other)));
  if (shared.some(({ locks }) => locks.some(isOwnedByDescription)))
    throw new Error('a shared file is locked');
  return new Map(shared.map((file) => [file, shared.find((other) => isSame(file, other))!]));
}

function isOwnedByDescription({ kind }: Lock): boolean {
  return kind !== 'POSIX';
}

/** Releases the locks that a forked process would keep alive. */
export function releaseLocks(process: Injector, { fd, locks }: OpenFile): void {
  for (const lock of locks.filter(isOwnedByDescription)) setLock(process, fd, { ...lock, mode: 'UNLOCK' });
}

/** Reacquires the locks of a file. Call it after all calls of `reopen`, because closing any descriptor of a file drops its POSIX locks. */
export function takeLocks(process: Injector, { fd, locks }: OpenFile): void {
  for (const lock of locks) setLock(process, fd, lock);
}

function setLock(process: Injector, fd: number, { kind, mode, start, length }: Lock): void {
  if (kind === 'FLOCK') {
    process.call('flock', fd, { READ: 1, WRITE: 2, UNLOCK: 8 }[mode] | LOCK_NB);
    return;
  }
  const flock = Buffer.alloc(32);
  flock.writeInt16LE({ READ: 0, WRITE: 1, UNLOCK: 2 }[mode], 0);
  flock.writeBigInt64LE(start, 8);
  flock.writeBigInt64LE(length, 16);
  process.call('fcntl', fd, kind === 'POSIX' ? F_SETLK : F_OFD_SETLK, process.page.put(flock));
}

/** Opens a real path in a process, and returns the descriptor. */
export function openIn(process: Injector, path: string, flags: number): number {
  return process.call('openat', AT_FDCWD, process.page.put(Buffer.from(`${path}\0`)), flags, 0);
}

/** Gives a copied process its own open file description, so that its locks and offsets do not outlive it. */
export function reopen(process: Injector, file: OpenFile): void {
  const { path, how } = howToOpen(file);
  moveTo(process, openIn(process, path, how), file);
  if (file.position !== 0) process.call('lseek', file.fd, file.position, 0);
}

/** Makes a descriptor of a copied process share the description of `source`, which may belong to another copy. */
export function reshare(process: Injector, file: OpenFile, source: Pick<OpenFile, 'pid' | 'fd'>): void {
  const pidfd = process.call('pidfd_open', source.pid, 0);
  moveTo(process, process.call('pidfd_getfd', pidfd, source.fd, 0), file);
  process.call('close', pidfd);
}

function moveTo(process: Injector, opened: number, { fd, flags }: OpenFile): void {
  process.call('dup3', opened, fd, flags & O_CLOEXEC);
  process.call('close', opened);
}

/** Whether the description that a copy has from its template still has its path. Linux never takes back the mark of an unlinked name. */
export function hasSavedPath(process: Injector, { fd, path, isRemoved }: OpenFile): boolean {
  return isRemoved || readlinkSync(`/proc/${process.tid}/fd/${fd}`) === path;
}

/** Resets the open file description that a copy shares with its template. */
export function rewind(process: Injector, { fd, position, flags }: OpenFile): void {
  if ((flags & O_PATH) !== 0) return;
  if ((flags & O_ACCMODE) !== 0) process.call('fcntl', fd, F_SETFL, flags);
  process.call('lseek', fd, position, 0);
}

/** Like `reopen`, for a file that Momus itself has open. Otherwise the descriptor would keep a name that an earlier copy gave the file. */
export function reopenHere(file: OpenFile): void {
  const { path, how } = howToOpen(file);
  const opened = openSync(path, how);
  checkedCall('dup3', opened, file.fd, O_CLOEXEC);
  closeSync(opened);
  systemCall('lseek', file.fd, file.position, 0);
}

function howToOpen({ fd, path, flags, isRemoved }: OpenFile): { path: string; how: number } {
  return isRemoved
    ? { path: `/proc/self/fd/${fd}`, how: flags & ~(O_NOFOLLOW | O_TMPFILE) }
    : { path, how: flags };
}

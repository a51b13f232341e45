import { closeSync, constants, fstatSync, ftruncateSync, openSync, statSync, writeSync } from 'node:fs';
import { rethrowLibcError } from '../core/errors/without-library.ts';
import { openKoffi } from '../core/runtime/koffi.ts';
import { removeFile } from '../core/runtime/remove.ts';

const IS_WINDOWS = process.platform === 'win32';

/** A file that this process has locked. */
export interface FileLock {
  /** False once the file was deleted or replaced: another process may have locked the new one. */
  isHeld(): boolean;
  release(): void;
}

/**
 * Locks a file, creating it if needed, and writes `owner` into it. Returns undefined if the file is already locked, even by
 * this process.
 *
 * The lock is an flock(2) lock, which the operating system releases however the process ends. Killed processes therefore leave
 * no stale lock, and no PID check is needed (PIDs repeat across containers, and are invisible between them). Network file
 * systems share the lock between hosts.
 */
export function lockFile(path: string, owner: string): FileLock | undefined {
  for (;;) {
    const fd = openToLock(path);
    if (fd === undefined) return undefined;
    // On Windows, a locked file cannot be deleted or replaced.
    const isHeld = () => IS_WINDOWS || isSameFile(fd, path);
    // The file was deleted between opening and locking, so other processes would not see this lock. Retry.
    if (!isHeld()) {
      closeSync(fd);
      continue;
    }
    try {
      ftruncateSync(fd);
      writeSync(fd, owner);
    } catch (error) {
      closeSync(fd);
      throw error;
    }
    return { isHeld, release: () => release(fd, path) };
  }
}

/** Whether a process holds the lock on an existing file. It changes nothing on disk. */
export function isLocked(path: string): boolean {
  const fd = IS_WINDOWS ? openExclusive(path, constants.O_RDONLY) : openSync(path, constants.O_RDONLY);
  if (fd === undefined) return true;
  try {
    return !IS_WINDOWS && !flock(fd, LOCK_SH);
  } finally {
    closeSync(fd);
  }
}

/** Deletes and unlocks the file. A process that has opened it meanwhile notices the deletion through `isHeld`. */
function release(fd: number, path: string): void {
  // Windows can delete the file only after it is closed, and fails if another process has locked it since.
  if (IS_WINDOWS) closeSync(fd);
  try {
    if (IS_WINDOWS || isSameFile(fd, path)) removeFile(path);
  } catch {
    // A leftover file is harmless, since only the lock counts.
  } finally {
    if (!IS_WINDOWS) closeSync(fd);
  }
}

/** Opens and locks a file. Returns undefined if it is already locked. */
function openToLock(path: string): number | undefined {
  if (IS_WINDOWS) return openExclusive(path, constants.O_RDWR | constants.O_CREAT);
  const fd = openSync(path, constants.O_RDWR | constants.O_CREAT, 0o666);
  try {
    if (flock(fd, LOCK_EX)) return fd;
  } catch (error) {
    closeSync(fd);
    throw error;
  }
  closeSync(fd);
  return undefined;
}

/** The libuv flag that opens a file exclusively on Windows. */
const UV_FS_O_EXLOCK = 0x1000_0000;

function openExclusive(path: string, flags: number): number | undefined {
  try {
    return openSync(path, flags | UV_FS_O_EXLOCK);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EBUSY') return undefined;
    throw error;
  }
}

const LOCK_SH = 1;
const LOCK_EX = 2;
const LOCK_NB = 4;

/** Calls flock(2), which Node does not expose. Returns false if the file is already locked. */
function flock(fd: number, kind: number): boolean {
  const koffi = loadKoffi();
  // Load the symbol from this process, so that the C library's file name does not matter.
  const call = koffi.load(null).func('int flock(int fd, int operation)');
  if (call(fd, kind | LOCK_NB) === 0) return true;
  const errno = koffi.errno();
  if (errno === koffi.os.errno.EWOULDBLOCK || errno === koffi.os.errno.EAGAIN) return false;
  const [code] = Object.entries(koffi.os.errno).find(([, number]) => number === errno) ?? [`errno ${errno}`];
  throw Object.assign(new Error('the file system has no locks'), { code });
}

function loadKoffi(): ReturnType<typeof openKoffi> {
  try {
    return openKoffi();
  } catch (error) {
    return rethrowLibcError(error);
  }
}

function isSameFile(fd: number, path: string): boolean {
  const opened = fstatSync(fd);
  const current = statSync(path, { throwIfNoEntry: false });
  return current !== undefined && current.ino === opened.ino && current.dev === opened.dev;
}

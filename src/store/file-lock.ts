import { closeSync, constants, fstatSync, ftruncateSync, openSync, statSync, writeSync } from 'node:fs';
import { refuseWithoutLibrary } from '../core/errors/without-library.ts';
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
 * Locks a file, which is made if need be, and writes `owner` into it; undefined while it is locked already, be it by
 * this very process.
 *
 * The operating system keeps the lock, by flock(2), and releases it when the process ends, however that happens. So killed processes leave
 * no lock behind, nothing depends on whether a pid is alive (in containers pids repeat, and can't be seen from another one), and two
 * processes never both get it. Network file systems share it between hosts.
 */
export function lockFile(path: string, owner: string): FileLock | undefined {
  for (;;) {
    const fd = openToLock(path);
    if (fd === undefined) return undefined;
    // On Windows nobody can delete or replace it meanwhile.
    const isHeld = () => IS_WINDOWS || isSameFile(fd, path);
    // Deleted between the two steps: then the lock is that of a file which nobody else will find.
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

/** Deletes the file and unlocks it. A process that has opened it meanwhile checks whether it is still there. */
function release(fd: number, path: string): void {
  // Windows deletes it only once it is closed, and refuses if another process has locked it since.
  if (IS_WINDOWS) closeSync(fd);
  try {
    if (IS_WINDOWS || isSameFile(fd, path)) removeFile(path);
  } catch {
    // A file that can't be deleted stays, and says nothing.
  } finally {
    if (!IS_WINDOWS) closeSync(fd);
  }
}

/** An open file that nobody else has locked. */
function openToLock(path: string): number | undefined {
  if (IS_WINDOWS) return openAlone(path);
  const fd = openSync(path, constants.O_RDWR | constants.O_CREAT, 0o666);
  try {
    if (flock(fd)) return fd;
  } catch (error) {
    closeSync(fd);
    throw error;
  }
  closeSync(fd);
  return undefined;
}

/** Flag that opens a file on Windows for one process alone (UV_FS_O_EXLOCK). */
const ALONE = 0x1000_0000;

function openAlone(path: string): number | undefined {
  try {
    return openSync(path, constants.O_RDWR | constants.O_CREAT | ALONE);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EBUSY') return undefined;
    throw error;
  }
}

const EXCLUSIVE = 2;
const AT_ONCE = 4;

/** Calls flock(2), which Node doesn't offer; false when another process has the lock. */
function flock(fd: number): boolean {
  const koffi = libraryCalls();
  // The C library, whatever its name is, is part of this process.
  const call = koffi.load(null).func('int flock(int fd, int operation)');
  if (call(fd, EXCLUSIVE | AT_ONCE) === 0) return true;
  const errno = koffi.errno();
  if (errno === koffi.os.errno.EWOULDBLOCK || errno === koffi.os.errno.EAGAIN) return false;
  const [code] = Object.entries(koffi.os.errno).find(([, number]) => number === errno) ?? [`errno ${errno}`];
  throw Object.assign(new Error('the file system has no locks'), { code });
}

function libraryCalls(): ReturnType<typeof openKoffi> {
  try {
    return openKoffi();
  } catch (error) {
    return refuseWithoutLibrary(error);
  }
}

function isSameFile(fd: number, path: string): boolean {
  const mine = fstatSync(fd);
  const there = statSync(path, { throwIfNoEntry: false });
  return there !== undefined && there.ino === mine.ino && there.dev === mine.dev;
}

import { outside } from '../../../core/determinism/thread-state.ts';
import { openState } from '../disk/open-state.ts';
import { tryLstat } from '../disk/real-files.ts';
import { O_ACCMODE, O_PATH } from '../kernel/files/open-flags.ts';
import type { Thread } from '../kernel/kernel.ts';
import { callOnFileOf } from '../trace/borrowed-file.ts';
import { AT_FDCWD, CALL } from '../trace/calls.ts';

/** Whether a descriptor is open in the real kernel. */
export function isOpen(thread: Thread, fd: number): boolean {
  const path = `/proc/${thread.tracee.tid}/fd/${fd}`;
  return outside(() => tryLstat(path)) !== null;
}

/** The access mode of a descriptor, or null if it is closed or was opened with O_PATH (open(2)). */
export function accessOf(thread: Thread, fd: number): number | null {
  try {
    const { flags } =
      thread.process.machine.writtenFiles.get(thread.process, fd) ?? outside(() => openState(thread, fd));
    return (flags & O_PATH) === 0 ? flags & O_ACCMODE : null;
  } catch {
    return null;
  }
}

/** Whether a descriptor is open, and not with O_PATH. */
export function isUsable(thread: Thread, fd: number): boolean {
  return accessOf(thread, fd) !== null;
}

/** lseek(2) on the descriptor in a call's first argument. */
export function seek(thread: Thread, offset: number, whence: number): number {
  const result = callOnFileOf(thread.process.realId, thread.int(0), CALL.lseek, offset, whence);
  return result ?? thread.native({ 1: offset, 2: whence }, CALL.lseek);
}

/** Opens a real path in the tracee. Returns the descriptor or an errno. */
export function openReal(thread: Thread, path: string, flags: number): number {
  const text = thread.process.machine.page.putString(path);
  return thread.native({ 0: AT_FDCWD, 1: text, 2: flags, 3: 0 }, CALL.openat);
}

import { outside } from '../../../core/determinism/thread-state.ts';
import { lookAt } from '../disk/look-at.ts';
import { openState } from '../disk/open-state.ts';
import { O_ACCMODE, O_PATH } from '../kernel/files/open-flags.ts';
import type { Thread } from '../kernel/kernel.ts';
import { AT_FDCWD, CALL } from '../trace/calls.ts';

/** Whether a descriptor that is not simulated is one of the real kernel's. */
export function isOpen(thread: Thread, fd: number): boolean {
  const path = `/proc/${thread.tracee.tid}/fd/${fd}`;
  return outside(() => lookAt(path)) !== null;
}

/** Whether an open file is read, written or both, as it was opened; null: there is none, or it only stands for its path (O_PATH in open(2)). */
export function accessOf(thread: Thread, fd: number): number | null {
  try {
    const { flags } = outside(() => openState(thread, fd));
    return (flags & O_PATH) === 0 ? flags & O_ACCMODE : null;
  } catch {
    return null;
  }
}

/** Whether something can be done with what is there. */
export function isUsable(thread: Thread, fd: number): boolean {
  return accessOf(thread, fd) !== null;
}

/** Has the real kernel open a file of the real disk for a program. Gives the descriptor, or an error. */
export function openReal(thread: Thread, path: string, flags: number): number {
  const text = thread.process.machine.page.say(path);
  return thread.native({ 0: AT_FDCWD, 1: text, 2: flags, 3: 0 }, CALL.openat);
}

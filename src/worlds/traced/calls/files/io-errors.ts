import { readlinkSync } from 'node:fs';
import { outside } from '../../../../core/determinism/thread-state.ts';
import type { DiskPolicy } from '../../../../core/faults/disk.ts';
import type { Thread } from '../../kernel/kernel.ts';

/** Remembers, per disk fault, whether each file is affected. Files are keyed by path, because real inodes are reused unpredictably. */
const affectedFiles = new WeakMap<DiskPolicy, Map<string, boolean>>();

/**
 * Returns the real path of a descriptor, or an empty string if another thread has closed it during a sync. The name of an O_TMPFILE
 * contains its real inode number, which is removed because it differs between runs.
 */
function pathOf({ tracee }: Thread, fd: number): string {
  try {
    return outside(() => readlinkSync(`/proc/${tracee.tid}/fd/${fd}`)).replace(/#\d+ \(deleted\)$/, '');
  } catch {
    return '';
  }
}

/** Draws whether a write or a sync fails with EIO. `file` is a descriptor of the thread, or a real path. */
export function drawIoError(thread: Thread, file: number | string): boolean {
  const { disk, schedule } = thread.process.machine;
  const { policy } = disk;
  if (thread.mustFail) return true;
  if (policy.eio === 0) return false;
  if (policy.eioShare !== undefined) {
    const path = typeof file === 'string' ? file : pathOf(thread, file);
    const files = affectedFiles.get(policy) ?? new Map<string, boolean>();
    affectedFiles.set(policy, files);
    if (!files.has(path)) files.set(path, schedule.chance(policy.eioShare));
    if (!files.get(path)) return false;
  }
  return schedule.chance(policy.eio);
}

import { readdirSync, type Stats } from 'node:fs';
import { lookBehind } from '../../disk/look-at.ts';
import { idOf } from '../../disk/volatile-names.ts';
import type { Thread } from '../../kernel/kernel.ts';

/**
 * Linux reports a failed write-back once to every descriptor that had the file open (`errseq_t`, since 4.13). Without that, a second
 * process would see its fsync succeed for data that the first one's fsync dropped. For each process: the descriptors that have yet to
 * report it, each with its file.
 */
const unreported = new WeakMap<Thread['process'], Map<number, string>>();

/** Marks all other descriptors of a file whose sync has failed. */
export function recordSyncError(thread: Thread, failed: number | null, about: Stats): void {
  const id = idOf(about);
  for (const process of thread.process.machine.processes.values()) {
    const [first] = process.threads;
    const folder = `/proc/${first?.tracee.tid}/fd`;
    for (const fd of descriptorsIn(folder)) {
      const file = lookBehind(`${folder}/${fd}`);
      if (file === null || idOf(file) !== id || (process === thread.process && fd === failed)) continue;
      unreported.set(process, (unreported.get(process) ?? new Map<number, string>()).set(fd, id));
    }
  }
}

/** Whether a descriptor has an error to report. It reports each error once. */
export function takeSyncError({ process }: Thread, fd: number, about?: Stats): boolean {
  const id = unreported.get(process)?.get(fd);
  if (id === undefined) return false;
  unreported.get(process)!.delete(fd);
  return about !== undefined && id === idOf(about);
}

function descriptorsIn(folder: string): number[] {
  try {
    return readdirSync(folder).map(Number);
  } catch {
    return [];
  }
}

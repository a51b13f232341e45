import { readdirSync, type Stats } from 'node:fs';
import { tryStat } from '../../disk/real-files.ts';
import { idOf } from '../../disk/volatile-names.ts';
import type { Thread } from '../../kernel/kernel.ts';

/**
 * Maps, for each process, the descriptors with an unreported write-back error to their file IDs.
 *
 * Linux reports a failed write-back once to every descriptor that had the file open (`errseq_t`, since 4.13). Otherwise a second
 * process would see its fsync succeed for data that the first process's fsync dropped.
 */
const unreported = new WeakMap<Thread['process'], Map<number, string>>();

/** Marks all descriptors of a file whose sync has failed. */
export function recordSyncError(thread: Thread, stats: Stats): void {
  const id = idOf(stats);
  for (const process of thread.process.machine.processes.values()) {
    const [first] = process.threads;
    const fdDirectory = `/proc/${first?.tracee.tid}/fd`;
    for (const fd of descriptorsIn(fdDirectory)) {
      const file = tryStat(`${fdDirectory}/${fd}`);
      if (file === null || idOf(file) !== id) continue;
      unreported.set(process, (unreported.get(process) ?? new Map<number, string>()).set(fd, id));
    }
  }
}

/** Whether any descriptor of a process has an error to report. */
export function hasSyncErrors(process: Thread['process']): boolean {
  return (unreported.get(process)?.size ?? 0) > 0;
}

/** Returns and clears a descriptor's pending error. If `fd` is null, as for a mapping, checks all descriptors of the file. */
export function takeSyncError({ process }: Thread, fd: number | null, stats?: Stats): boolean {
  const pending = unreported.get(process);
  if (pending === undefined) return false;
  const id = stats && idOf(stats);
  const taken = [...pending].filter(([descriptor, file]) => (fd === null ? file === id : descriptor === fd));
  for (const [descriptor] of taken) pending.delete(descriptor);
  return taken.some(([, file]) => file === id);
}

function descriptorsIn(fdDirectory: string): number[] {
  try {
    return readdirSync(fdDirectory).map(Number);
  } catch {
    return [];
  }
}

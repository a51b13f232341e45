import type { Inode } from '../../node/files/inode.ts';
import type { VolatileFiles } from '../disk/volatile-files.ts';
import type { MachineFiles } from '../kernel/files/machine-files.ts';

/** The access to a machine's real files that `SharedInode` and `SharedNames` need. */
export interface SharedDisk {
  readonly machine: { readonly files: MachineFiles; readonly disk: VolatileFiles };
  /** Generation counter; invalidates cached attributes. */
  readonly changes: number;
  /** Files that simulated programs have open. */
  readonly opened: Set<{ end(): void }>;
  real(path: string): string;
  /** Whether simulated programs should still use their in-memory inode for a path. */
  isUnchanged(path: string, inMemory: Inode): boolean;
  /** The inode for the real file at a virtual path. */
  at(path: string, parent: Inode, name: string): Inode | undefined;
  /** Reports a change by a simulated program. `event` is an inotify mask. */
  noteChange(path: string, event: number): void;
}

import type { Inode } from '../../node/files/inode.ts';
import type { VolatileFiles } from '../disk/volatile-files.ts';
import type { MachineFiles } from '../kernel/files/machine-files.ts';

/** The real files of a machine, as the inodes that simulated programs see need them. */
export interface SharedDisk {
  readonly machine: { readonly files: MachineFiles; readonly disk: VolatileFiles };
  /** Changes so far, as far as anybody can have made some: attributes that were read before may be others now. */
  readonly changes: number;
  /** Files that simulated programs have open. */
  readonly opened: Set<{ end(): void }>;
  real(path: string): string;
  /** Whether simulated programs still see their own inode at a path. */
  isUnchanged(path: string, own: Inode): boolean;
  /** The inode at a path of the real disk. */
  at(path: string, parent: Inode, name: string): Inode | undefined;
  /** To be called when a simulated program has changed something. `what`: as watchers of files get it. */
  noteChange(path: string, what: number): void;
}

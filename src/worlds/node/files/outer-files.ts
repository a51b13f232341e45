import type { Attributes, Inode, Naming } from './inode.ts';

/** Files of a machine that others change, too, and that keep a journal of their own. The file system of simulated programs only shows them. */
export interface OuterFiles {
  /** How many changes there have been: a sync that begins now makes these safe. */
  readonly latest: number;
  /** Changes names together. Throws a `FileError`. */
  rename(namings: readonly Naming[]): void;
  setAttributes(inode: Inode, change: Partial<Attributes>): void;
  sync(inode: Inode, upTo: number, dataOnly: boolean): void;
  syncAll(): void;
  /** The inode of a file that a program is about to write. */
  writable(inode: Inode): Inode;
}

import type { SpaceCall } from '../../../core/faults/durability.ts';
import type { SyncScope } from '../../../core/faults/unsynced-changes.ts';
import type { Attributes, Inode, Naming } from './inode.ts';

/** Files of a machine that others change, too, and that keep a journal of their own. The file system of simulated programs only shows them. */
export interface OuterFiles {
  /** Changes names together. Throws a `FileError`. */
  rename(namings: readonly Naming[]): void;
  setAttributes(inode: Inode, change: Partial<Attributes>): void;
  /** Whether a full disk fails this call. */
  refuses(call: SpaceCall): boolean;
  /** The number of leading bytes of a write that fit on the disk. */
  admit(inode: Inode, at: number, length: number): number;
  /** Returns the number of the latest change that the sync covers. */
  beginSync(inode: Inode): number;
  finishSync(inode: Inode, scope: SyncScope, failed: boolean): void;
  /** A program closes a file that it has truncated. */
  closing(inode: Inode): void;
  firstUnreadable(inode: Inode, at: number, length: number): number | null;
  syncAll(): void;
  /** The inode of a file that a program is about to write. */
  writable(inode: Inode): Inode;
}

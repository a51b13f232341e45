import type { SpaceCall } from '../../../core/faults/durability.ts';
import type { SyncScope } from '../../../core/faults/unsynced-changes.ts';
import type { Attributes, Inode, Naming } from './inode.ts';

/**
 * The file store of a machine that also runs traced programs. It has its own journal, and the simulated programs' file
 * system is only a view of it.
 */
export interface OuterFiles {
  /** Changes directory entries atomically. Throws a `FileError` on failure. */
  rename(namings: readonly Naming[]): void;
  setAttributes(inode: Inode, change: Partial<Attributes>): void;
  /** Whether this call fails because the disk is full. */
  callFails(call: SpaceCall): boolean;
  /** The number of leading bytes of a write that fit on the disk. */
  admit(inode: Inode, at: number, length: number): number;
  /** Returns the sequence number of the latest change that the sync covers. */
  beginSync(inode: Inode): number;
  finishSync(inode: Inode, scope: SyncScope, failed: boolean): void;
  /** Called when a program closes a file that it has truncated. */
  closing(inode: Inode): void;
  firstUnreadable(inode: Inode, at: number, length: number): number | null;
  syncAll(): void;
  /** Returns the inode to use when a program opens a file for writing. */
  writable(inode: Inode): Inode;
}

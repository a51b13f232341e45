import {
  chmodSync,
  linkSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  renameSync,
  rmdirSync,
  type Stats,
  statSync,
} from 'node:fs';
import { join } from 'node:path';
import { outside } from '../../../core/determinism/thread-state.ts';
import { type DiskPolicy, HEALTHY_DISK } from '../../../core/faults/disk.ts';
import { JOURNAL_ON_SYNC } from '../../../core/faults/durability.ts';
import type { UnsyncedFate } from '../../../core/faults/fault.ts';
import { type DataChange, flipBitOf, resizeBytes, writeBytes } from '../../../core/faults/file-bytes.ts';
import { type PowerLoss, type Stamp, UnsyncedChanges } from '../../../core/faults/unsynced-changes.ts';
import { removeFile, removeTree } from '../../../core/runtime/remove.ts';
import type { RandomStream } from '../../../core/world/random.ts';
import { FileData } from '../../local/disk/file-data.ts';
import type { MachineDisk } from '../../sim/machine.ts';
import { lookAt, lookBehind } from './look-at.ts';

/** Function to call once the real kernel has changed a name, or has failed to. */
export type Made = (succeeded: boolean) => void;

const NOTHING: Made = () => {};

export interface VolatileFilesOptions {
  /** Folder with the files of the disk. */
  readonly folder: string;
  /** Other folders whose changes a power loss can take. */
  readonly others?: readonly string[] | undefined;
  /** Folder for removed files, whose names a power loss may bring back. */
  readonly removed: string;
  /** Folder for files in memory, which a power loss removes. */
  readonly memory: string;
  readonly random: RandomStream;
  /** Called when a power loss has undone changes, names among them. */
  readonly onPowerLoss: () => void;
  /** Called before a folder is removed. Gives the function to call when it is there again, with another inode. */
  readonly onRemoval?: ((removed: Stats) => (restored: Stats) => void) | undefined;
}

/** The disk of a machine: real files, and a journal by which a power loss undoes all that was not synced (`UnsyncedChanges`). Files are known by device and inode. */
export class VolatileFiles implements MachineDisk {
  policy: DiskPolicy = HEALTHY_DISK;
  syncs = 0;
  private readonly folder: string;
  /** All folders whose changes a power loss can take. */
  private readonly folders: readonly string[];
  private readonly removed: string;
  private readonly memory: string;
  private readonly random: RandomStream;
  private readonly onPowerLoss: () => void;
  private readonly onRemoval: (removed: Stats) => (restored: Stats) => void;
  private readonly unsynced = new UnsyncedChanges<string>(JOURNAL_ON_SYNC, 0, () => this.policy.sabotage);
  /** Files with unsynced bytes: they are open, so that no other file gets their inodes. */
  private readonly dirty = new Map<string, FileData>();
  /** Removed files, by the names under which they are kept. */
  private readonly kept = new Map<string, string>();
  /** The number of names that each of them had. */
  private readonly removedOf = new Map<string, number>();
  private removals = 0;

  constructor({
    folder,
    others = [],
    removed,
    memory,
    random,
    onPowerLoss,
    onRemoval,
  }: VolatileFilesOptions) {
    this.folder = folder;
    this.folders = [folder, ...others];
    this.removed = removed;
    this.memory = memory;
    this.random = random;
    this.onPowerLoss = onPowerLoss;
    this.onRemoval = onRemoval ?? (() => () => {});
    outside(() => mkdirSync(removed, { recursive: true }));
  }

  /** How many changes there have been: what a sync that begins now makes safe. */
  get now(): number {
    return this.unsynced.latest;
  }

  holds(path: string): boolean {
    return this.folders.some((folder) => path.startsWith(`${folder}/`));
  }

  /** `about`: the attributes of the file, where they are known. */
  write(path: string, bytes: Buffer, at: number, about = statSync(path)): void {
    this.change(path, about, (data) => writeBytes(data, bytes, at));
  }

  resize(path: string, size: number): void {
    const about = statSync(path);
    if (about.size !== size) this.change(path, about, (data) => resizeBytes(data, size));
  }

  /** A program is about to be run from this file. */
  running(path: string): void {
    if (lookBehind(path) !== null) this.dirty.get(keyOf(path))?.letRun();
  }

  /** How many names the file with this inode has that programs have removed, and that a power loss may bring back. */
  removedNames(device: bigint, inode: bigint): number {
    if (this.kept.size === 0) return 0;
    return this.removedOf.get(`${device} ${inode}`) ?? 0;
  }

  /** The owners or permissions of a file have changed, which are kept elsewhere. */
  changed(about: Pick<Stats, 'dev' | 'ino'>, undo: () => void): void {
    this.addName(this.unsynced.stamp(), idOf(about), undo);
  }

  /** To be called before a file, a folder or a link is made. */
  creating(path: string): Made {
    if (!this.holds(path) || lookAt(path) !== null) return NOTHING;
    return (succeeded) => {
      if (!succeeded) return;
      const about = lstatSync(path);
      const isFolder = about.isDirectory();
      this.addName(this.unsynced.stamp(), idOf(about), () => (isFolder ? rmdirSync(path) : removeFile(path)));
    };
  }

  /** To be called before a file or folder is removed. */
  removing(path: string): Made {
    const removed = this.keep(path);
    return (succeeded) => removed(succeeded ? this.unsynced.stamp() : null);
  }

  /** To be called before a file or folder is renamed. The removal of one that it replaces belongs to the same change. */
  renaming(from: string, to: string): Made {
    if (!this.holds(from) || !this.holds(to)) return NOTHING;
    const replaced = this.keep(to);
    return (succeeded) => {
      const stamp = succeeded ? this.unsynced.stamp() : null;
      replaced(stamp);
      if (stamp !== null) this.addName(stamp, idOf(lstatSync(to)), () => renameSync(to, from));
    };
  }

  /** A sync of a file or folder that began at `upTo` is over. */
  sync(path: string, upTo: number, dataOnly: boolean, about = attributesOf(path)): void {
    this.syncs++;
    this.unsynced.sync(idOf(about), upTo, dataOnly);
    this.closeSafe();
  }

  syncAll(): void {
    outside(() => {
      this.unsynced.syncAll();
      this.closeSafe();
    });
  }

  losePower(fate: UnsyncedFate): PowerLoss {
    return outside(() => {
      removeTree(this.memory);
      mkdirSync(this.memory);
      const loss = this.unsynced.losePower(fate, this.random);
      this.closeSafe();
      this.onPowerLoss();
      return loss;
    });
  }

  flipBit(name: string): { readonly file: string; readonly at: number } | null {
    return outside(() => {
      const drawn = this.unsynced.drawSafeBit(this.filesNamed(name), this.random);
      if (drawn === null) return null;
      const { file, id, size } = drawn.in;
      const data = this.dirty.get(id) ?? new FileData(join(this.folder, file), size);
      flipBitOf(data, drawn.at, drawn.bit);
      if (!this.dirty.has(id)) data.close();
      return { file, at: drawn.at };
    });
  }

  private change(path: string, about: Stats, make: (data: FileData) => DataChange): void {
    const key = idOf(about);
    const data = this.dirty.get(key) ?? new FileData(path, about.size);
    this.dirty.set(key, data);
    this.unsynced.addData(this.unsynced.stamp(), key, make(data));
  }

  private addName(stamp: Stamp, key: string, undo: () => void, committed?: () => void): void {
    this.unsynced.addName(stamp, { folder: null, files: [key], undo, ...(committed && { committed }) });
  }

  /** Keeps a file that is about to lose its name, for a power loss to bring back. The returned function gets the stamp of the change, or null if that failed. */
  private keep(path: string): (stamp: Stamp | null) => void {
    const about = this.holds(path) ? lookAt(path) : null;
    if (about === null) return () => {};
    const key = idOf(about);
    if (about.isDirectory()) {
      const onRestored = this.onRemoval(about);
      const undo = () => {
        mkdirSync(path);
        chmodSync(path, about.mode);
        onRestored(lstatSync(path));
      };
      return (stamp) => stamp !== null && this.addName(stamp, key, undo);
    }
    const kept = join(this.removed, String(++this.removals));
    linkSync(path, kept);
    const count = (more: number) => this.removedOf.set(key, (this.removedOf.get(key) ?? 0) + more);
    const forget = () => {
      if (this.kept.delete(kept)) count(-1);
      removeFile(kept);
    };
    return (stamp) => {
      if (stamp === null) {
        forget();
        return;
      }
      this.kept.set(kept, key);
      count(1);
      const undo = () => {
        renameSync(kept, path);
        forget();
      };
      this.addName(stamp, key, undo, forget);
    };
  }

  /** Closes the files whose bytes are all safe. */
  private closeSafe(): void {
    for (const [key, data] of this.dirty) {
      if (this.unsynced.hasData(key)) continue;
      data.close();
      this.dirty.delete(key);
    }
  }

  /** Files with bytes whose path contains `name`, in the order of their paths. */
  private filesNamed(name: string) {
    const all = readdirSync(this.folder, { recursive: true, encoding: 'utf8' });
    return all
      .filter((file) => file.includes(name))
      .sort()
      .flatMap((file) => {
        const path = join(this.folder, file);
        const about = lstatSync(path);
        return about.isFile() && about.size > 0 ? [{ file, id: keyOf(path), size: about.size }] : [];
      });
  }
}

/** The file to which a path leads, also through the links to open files in /proc. */
function attributesOf(path: string): Stats {
  return lookBehind(path) ?? lstatSync(path);
}

function keyOf(path: string): string {
  return idOf(attributesOf(path));
}

function idOf({ dev, ino }: Pick<Stats, 'dev' | 'ino'>): string {
  return `${dev} ${ino}`;
}

import {
  chmodSync,
  linkSync,
  lstatSync,
  lutimesSync,
  mkdirSync,
  readdirSync,
  renameSync,
  type Stats,
} from 'node:fs';
import { join } from 'node:path';
import { removeFile } from '../../../core/runtime/remove.ts';
import { tryLstat } from '../disk/real-files.ts';
import { idOf } from '../disk/volatile-names.ts';
import { SavedContent } from './saved-content.ts';

/** A snapshot keeps its files in memory, so larger directories are not saved. */
const MAX_BYTES = 256 * 2 ** 20;
const BLOCK_BYTES = 512;

interface Entry {
  stats: Stats;
  readonly content: SavedContent | null;
}

/**
 * The files of a run, which are restored in place: the kernel and the disk model identify files by their real paths and inodes, and
 * programs have them mapped. A hard link in a side directory, the attic, keeps the inode of each file alive when a later run removes it.
 */
export class SavedFiles {
  /** The saved files by path. Each directory precedes its entries. */
  private readonly entries = new Map<string, Entry>();
  /** The original attributes of the directories that had to be created again, by path. */
  private readonly originals = new Map<string, Stats>();
  private readonly roots: readonly string[];
  private readonly attic: string;
  private bytes = 0;

  /** `pinned` holds the files that already have a link in the attic. Newly linked files are added to it. */
  constructor(roots: readonly string[], attic: string, pinned: Set<string>) {
    this.roots = roots;
    this.attic = attic;
    mkdirSync(attic, { recursive: true });
    for (const root of roots) this.save(root, pinned);
  }

  /** The directories below a root whose inode has changed since they were saved. */
  recreatedIn(root: string): [before: Stats, after: Stats][] {
    const below = [...this.originals].filter(([path]) => path.startsWith(`${root}/`));
    return below.map(([path, before]) => [before, this.entries.get(path)!.stats]);
  }

  /** Restores all files. The inode of a removed directory cannot be restored, so this throws unless `mayRecreate` accepts a new inode. */
  restore(mayRecreate: (path: string) => boolean): void {
    for (const root of this.roots) this.removeExtras(root);
    for (const [path, { stats, content }] of this.entries) {
      if (tryLstat(path) === null) {
        const atticPath = this.inAttic(stats);
        if (!stats.isDirectory()) linkSync(atticPath, path);
        else if (tryLstat(atticPath) === null && mayRecreate(path)) this.recreate(path);
        else renameSync(atticPath, path);
      }
      content?.restore(path);
    }
    for (const [path, { stats }] of this.entries) {
      const current = lstatSync(path);
      if (current.mode !== stats.mode) chmodSync(path, stats.mode);
      // Restore only the seconds, because programs never see the fraction of a real timestamp.
      const seconds = Math.floor(stats.mtimeMs / 1e3);
      if (Math.floor(current.mtimeMs / 1e3) !== seconds) lutimesSync(path, seconds, seconds);
    }
  }

  private recreate(path: string): void {
    const entry = this.entries.get(path)!;
    if (!this.originals.has(path)) this.originals.set(path, entry.stats);
    mkdirSync(path);
    chmodSync(path, entry.stats.mode);
    entry.stats = lstatSync(path);
  }

  private save(path: string, pinned: Set<string>): void {
    const stats = lstatSync(path);
    this.bytes += stats.blocks * BLOCK_BYTES;
    if (this.bytes > MAX_BYTES) throw new Error('the files are too large');
    this.entries.set(path, { stats, content: stats.isFile() ? new SavedContent(path) : null });
    if (stats.isDirectory()) for (const name of readdirSync(path)) this.save(join(path, name), pinned);
    else if (!pinned.has(idOf(stats))) {
      linkSync(path, this.inAttic(stats));
      pinned.add(idOf(stats));
    }
  }

  /**
   * Removes every entry that is not part of the snapshot. Directories move to the attic, because this or another snapshot may need
   * their inodes.
   */
  private removeExtras(path: string, isInExtra = false): void {
    const stats = lstatSync(path);
    const saved = this.entries.get(path)?.stats;
    const isExtra = isInExtra || saved?.ino !== stats.ino || saved.isDirectory() !== stats.isDirectory();
    if (!stats.isDirectory()) {
      if (isExtra) removeFile(path);
      return;
    }
    for (const name of readdirSync(path)) this.removeExtras(join(path, name), isExtra);
    if (isExtra) renameSync(path, this.inAttic(stats));
  }

  private inAttic(stats: Stats): string {
    return join(this.attic, `${stats.isDirectory() ? 'directory' : 'file'}-${stats.ino}`);
  }
}

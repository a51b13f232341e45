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
import { regionsOf } from '../../../core/runtime/regions.ts';
import { removeFile } from '../../../core/runtime/remove.ts';
import { tryLstat } from '../disk/real-files.ts';
import { idOf } from '../disk/volatile-names.ts';
import { awaitNextTick, hasReliableChangeTimes } from './change-times.ts';
import { SavedContent } from './saved-content.ts';

/** A snapshot keeps its files in memory, so larger directories are not saved. */
const MAX_BYTES = 256 * 2 ** 20;
const BLOCK_BYTES = 512;

interface Entry {
  stats: Stats;
  readonly content: SavedContent | null;
  /** The paths in a directory. */
  readonly children: readonly string[];
  /** The entry is unchanged while it has this ctime. Null if it can change without a new ctime. */
  readonly changeTime: number | null;
}

/**
 * The files of a run, which are restored in place: the kernel and the disk model identify files by their real paths and inodes, and
 * programs have them mapped. A hard link in a side directory, the attic, keeps the inode of each file alive when a later run removes it.
 * Files with their saved ctime are skipped: a database has about a thousand files, and a short run changes about thirty.
 */
export class SavedFiles {
  /** The saved files by path. Each directory precedes its entries. */
  private readonly entries = new Map<string, Entry>();
  /** The original attributes of the directories that had to be created again, by path. */
  private readonly originals = new Map<string, Stats>();
  private readonly roots: readonly string[];
  private readonly attic: string;
  private readonly isReliable: boolean;
  /** The inodes that this process has mapped. It can write to their pages without a page fault, and so without a new ctime. */
  private readonly mapped: ReadonlySet<number>;
  private bytes = 0;

  /**
   * `pinned` holds the files that already have a link in the attic. Newly linked files are added to it. Unchanged files share
   * their bytes with the `previous` snapshot of the run.
   */
  constructor(roots: readonly string[], attic: string, pinned: Set<string>, previous?: SavedFiles) {
    this.roots = roots;
    this.attic = attic;
    mkdirSync(attic, { recursive: true });
    this.isReliable = hasReliableChangeTimes(attic);
    const shared = regionsOf('self').filter(({ permissions }) => permissions.endsWith('s'));
    this.mapped = new Set(shared.map(({ inode }) => Number(inode)));
    for (const root of roots) this.save(root, pinned, previous);
    if (this.isReliable) awaitNextTick();
  }

  /** The directories below a root whose inode has changed since they were saved. */
  recreatedIn(root: string): [before: Stats, after: Stats, path: string][] {
    const below = [...this.originals].filter(([path]) => path.startsWith(`${root}/`));
    return below.map(([path, before]) => [before, this.entries.get(path)!.stats, path]);
  }

  /** Restores all files. The inode of a removed directory cannot be restored, so this throws unless `mayRecreate` accepts a new inode. */
  restore(mayRecreate: (path: string) => boolean): void {
    const changed = new Map(this.entries);
    for (const root of this.roots) this.removeExtras(root, changed);
    for (const [path, { stats, content }] of changed) {
      if (tryLstat(path) === null) {
        const atticPath = this.inAttic(stats);
        if (!stats.isDirectory()) linkSync(atticPath, path);
        else if (tryLstat(atticPath) === null && mayRecreate(path)) this.recreate(path);
        else renameSync(atticPath, path);
      }
      content?.restore(path);
    }
    for (const [path, { stats }] of changed) {
      const current = lstatSync(path);
      if (current.mode !== stats.mode) chmodSync(path, stats.mode);
      // Restore only the seconds, because programs never see the fraction of a real timestamp.
      const seconds = Math.floor(stats.mtimeMs / 1e3);
      if (Math.floor(current.mtimeMs / 1e3) !== seconds) lutimesSync(path, seconds, seconds);
    }
  }

  /** The path of the link that a snapshot of this run holds to a file, if any has saved it. */
  linkTo(inode: number | string): string {
    return join(this.attic, `file-${inode}`);
  }

  private recreate(path: string): void {
    const entry = this.entries.get(path)!;
    if (!this.originals.has(path)) this.originals.set(path, entry.stats);
    mkdirSync(path);
    chmodSync(path, entry.stats.mode);
    entry.stats = lstatSync(path);
  }

  private save(path: string, pinned: Set<string>, previous: SavedFiles | undefined): void {
    let stats = lstatSync(path);
    this.bytes += stats.blocks * BLOCK_BYTES;
    if (this.bytes > MAX_BYTES) throw new Error('the files are too large');
    const earlier = previous?.entries.get(path);
    const unchangedContent = isUnchanged(earlier, stats) ? earlier?.content : undefined;
    const content = stats.isFile() ? (unchangedContent ?? new SavedContent(path)) : null;
    if (!stats.isDirectory() && !pinned.has(idOf(stats))) {
      linkSync(path, this.inAttic(stats));
      pinned.add(idOf(stats));
      // The link has changed the ctime.
      stats = lstatSync(path);
    }
    const children = stats.isDirectory() ? pathsIn(path) : [];
    const changeTime = this.isReliable && !this.mapped.has(stats.ino) ? stats.ctimeMs : null;
    this.entries.set(path, { stats, content, children, changeTime });
    for (const child of children) this.save(child, pinned, previous);
  }

  /**
   * Removes every entry that is not part of the snapshot, and deletes the unchanged entries from `changed`. Directories move to the
   * attic, because this or another snapshot may need their inodes.
   */
  private removeExtras(path: string, changed: Map<string, Entry>, isInExtra = false): void {
    const stats = lstatSync(path);
    const saved = this.entries.get(path);
    const isExtra =
      isInExtra || saved?.stats.ino !== stats.ino || saved.stats.isDirectory() !== stats.isDirectory();
    const isIntact = !isExtra && isUnchanged(saved, stats);
    if (isIntact) changed.delete(path);
    if (!stats.isDirectory()) {
      if (isExtra) removeFile(path);
      return;
    }
    for (const child of isIntact ? saved.children : pathsIn(path)) this.removeExtras(child, changed, isExtra);
    if (isExtra) renameSync(path, this.inAttic(stats));
  }

  private inAttic(stats: Stats): string {
    return stats.isDirectory() ? join(this.attic, `directory-${stats.ino}`) : this.linkTo(stats.ino);
  }
}

function isUnchanged(saved: Entry | undefined, { ino, ctimeMs }: Stats): boolean {
  return saved?.stats.ino === ino && saved.changeTime === ctimeMs;
}

function pathsIn(directory: string): string[] {
  return readdirSync(directory).map((name) => `${directory}/${name}`);
}

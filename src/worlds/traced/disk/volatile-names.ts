import { chmodSync, linkSync, lstatSync, mkdirSync, renameSync, rmdirSync, type Stats } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { Stamp } from '../../../core/faults/storage/dirty-file.ts';
import type { NameChange } from '../../../core/faults/storage/journal.ts';
import type { UnsyncedChanges } from '../../../core/faults/unsynced-changes.ts';
import { removeFile, removeTree } from '../../../core/runtime/remove.ts';
import { lookAt } from './look-at.ts';

/** A directory, which keeps its identity when it is moved, or removed and restored. */
interface Directory {
  readonly key: string;
  real: string;
}

/** A directory entry. */
interface Place {
  readonly directory: Directory;
  readonly name: string;
}

export interface VolatileNamesOptions {
  /** The directory for removed files, which a power loss may bring back. */
  readonly removed: string;
  /** The path by which programs know a real path. A directory of the project and its private copy have the same one. */
  seen(real: string): string;
  /** The path that reports show. */
  shown(real: string): string;
  /** Called before a directory is removed. Returns the function to call when it is restored, with another inode. */
  readonly onRemoval?: ((removed: Stats) => (restored: Stats) => void) | undefined;
}

/** The errors of undoing a change whose directory has since changed durably. */
const OVERTAKEN = new Set(['ENOENT', 'ENOTDIR', 'EEXIST', 'ENOTEMPTY', 'EISDIR', 'EINVAL']);

/** Records the changes of names in real directories, with the means to undo them. */
export class VolatileNames {
  private readonly unsynced: UnsyncedChanges<string>;
  private readonly options: VolatileNamesOptions;
  /** By the paths that programs see. */
  private readonly directories = new Map<string, Directory>();
  /** For each removed file, the number of its names that may come back. */
  private readonly removedOf = new Map<string, number>();
  private count = 0;

  constructor(unsynced: UnsyncedChanges<string>, options: VolatileNamesOptions) {
    this.unsynced = unsynced;
    this.options = options;
  }

  removedNames(id: string): number {
    return this.removedOf.get(id) ?? 0;
  }

  /** The key under which the entries of a directory are in the journal. */
  keyOf(real: string): string | undefined {
    return this.directories.get(this.options.seen(real))?.key;
  }

  /** Whether a rename takes a file to another directory, under a name that it does not have yet. */
  movesFile(from: string, to: string): boolean {
    const about = lookAt(from);
    const isSameDirectory = this.options.seen(dirname(from)) === this.options.seen(dirname(to));
    return about !== null && !about.isDirectory() && !isSameDirectory && about.ino !== lookAt(to)?.ino;
  }

  /** `creates`: false for another name of an existing file. */
  created(stamp: Stamp, path: string, about: Stats, creates: boolean): void {
    const place = this.placeOf(path);
    const made = about.isDirectory() ? this.directoryAt(path) : null;
    const undo = () => {
      if (made === null) return removeFile(pathOf(place));
      this.directories.delete(this.options.seen(pathOf(place)));
      // Without a journal its entries may be durable, although nothing leads to them.
      return this.isOrdered ? rmdirSync(pathOf(place)) : removeTree(pathOf(place));
    };
    this.add(stamp, place, { files: [idOf(about)], movedFolder: made?.key ?? null, creates, undo });
  }

  renamed(stamp: Stamp, from: string, to: string): void {
    const about = lstatSync(to);
    const [source, target] = [this.placeOf(from), this.placeOf(to)];
    if (about.isDirectory()) this.move(from, to);
    const shared = {
      files: [idOf(about)],
      movedFolder: about.isDirectory() ? this.directoryAt(to).key : null,
    };
    const undo = () => {
      renameSync(pathOf(target), pathOf(source));
      if (about.isDirectory()) this.move(pathOf(target), pathOf(source));
    };
    this.add(stamp, source, { ...shared, undo() {} });
    this.add(stamp, target, { ...shared, undo });
  }

  /** Two names have swapped their files (`RENAME_EXCHANGE`). */
  exchanged(stamp: Stamp, one: string, other: string): void {
    const places = [this.placeOf(one), this.placeOf(other)] as const;
    const spare = join(this.options.removed, String(++this.count));
    const swap = (move: (from: string, to: string) => void): void => {
      const [a, b] = [pathOf(places[0]), pathOf(places[1])];
      move(a, spare);
      move(b, a);
      move(spare, b);
    };
    const follow = () => swap((from, to) => this.move(from, to));
    follow();
    const files = [idOf(lstatSync(one)), idOf(lstatSync(other))];
    const undo = () => {
      swap(renameSync);
      follow();
    };
    this.add(stamp, places[0], { files, undo() {} });
    this.add(stamp, places[1], { files, undo });
  }

  /** Keeps a file that is about to lose its name. The returned function gets the stamp of the change, or null if the call failed, and `NameChange.follows`. */
  keep(path: string): ((stamp: Stamp | null, follows?: number) => void) | null {
    const about = lookAt(path);
    if (about === null) return null;
    const id = idOf(about);
    const place = this.placeOf(path);
    if (about.isDirectory()) return this.keepDirectory(place, about);
    const kept = join(this.options.removed, String(++this.count));
    linkSync(path, kept);
    const count = (more: number) => {
      const names = this.removedNames(id) + more;
      if (names === 0) this.removedOf.delete(id);
      else this.removedOf.set(id, names);
    };
    const forget = () => {
      count(-1);
      removeFile(kept);
    };
    return (stamp, follows) => {
      count(1);
      if (stamp === null) return forget();
      const undo = () => {
        try {
          renameSync(kept, pathOf(place));
        } finally {
          forget();
        }
      };
      this.add(stamp, place, { files: [id], follows, undo, committed: forget });
    };
  }

  private keepDirectory(place: Place, about: Stats): (stamp: Stamp | null) => void {
    const onRestored = this.options.onRemoval?.(about);
    const directory = this.directoryAt(pathOf(place));
    const undo = () => {
      directory.real = pathOf(place);
      mkdirSync(directory.real);
      chmodSync(directory.real, about.mode);
      this.directories.set(this.options.seen(directory.real), directory);
      onRestored?.(lstatSync(directory.real));
    };
    return (stamp) => {
      if (stamp === null) return;
      this.directories.delete(this.options.seen(directory.real));
      // The real file system may reuse the inode at once.
      const files = this.isOrdered ? [idOf(about)] : [directory.key];
      this.add(stamp, place, { files, movedFolder: directory.key, removesFolder: true, undo });
    };
  }

  private get isOrdered(): boolean {
    return this.unsynced.rules.syncedNames === 'journal';
  }

  private add(stamp: Stamp, place: Place, change: Omit<NameChange<string>, 'folder'>): void {
    const undo = () => {
      try {
        change.undo();
      } catch (error) {
        if (this.isOrdered || !OVERTAKEN.has((error as NodeJS.ErrnoException).code ?? '')) throw error;
      }
    };
    const path = () => this.options.shown(pathOf(place));
    this.unsynced.addName(stamp, { ...change, folder: place.directory.key, name: place.name, path, undo });
  }

  private placeOf(real: string): Place {
    return { directory: this.directoryAt(dirname(real)), name: basename(real) };
  }

  private directoryAt(real: string): Directory {
    const seen = this.options.seen(real);
    const directory = this.directories.get(seen) ?? { key: `directory ${++this.count}`, real };
    directory.real = real;
    this.directories.set(seen, directory);
    return directory;
  }

  private move(from: string, to: string): void {
    const moved = [...this.directories].filter(
      ([, { real }]) => real === from || real.startsWith(`${from}/`),
    );
    for (const [seen] of moved) this.directories.delete(seen);
    for (const [, directory] of moved) {
      directory.real = to + directory.real.slice(from.length);
      this.directories.set(this.options.seen(directory.real), directory);
    }
  }
}

function pathOf({ directory, name }: Place): string {
  return join(directory.real, name);
}

/** Identifies a real file. */
export function idOf({ dev, ino }: { readonly dev: number | bigint; readonly ino: number | bigint }): string {
  return `${dev} ${ino}`;
}

export function inodeOf(id: string): number {
  return Number(id.split(' ')[1]);
}

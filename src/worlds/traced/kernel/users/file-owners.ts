import { lstatSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { outside } from '../../../../core/determinism/thread-state.ts';
import type { PathView } from '../../../../core/runtime/path-view.ts';
import { DIRECTORY, SYMLINK, TYPE_MASK } from '../../../node/files/inode.ts';
import { USER } from '../user.ts';
import type { Ownership } from './permissions.ts';

/** Attributes of a file on the real disk. */
export interface RealFile {
  readonly dev: number | bigint;
  readonly ino: number | bigint;
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
}

/** An unpacked image and the path of its ownership list. If `owners` is null, the real owners apply. */
export interface Image {
  readonly folder: string;
  readonly owners: string | null;
}

const ALLPERMS = 0o7777;

/** The default ownership of a file that Momus creates for a machine. The real mode is not used, because it depends on the umask. */
export function ownedByRoot(file: Pick<RealFile, 'mode'>): Ownership {
  const type = file.mode & TYPE_MASK;
  return { user: 0, group: 0, mode: type === SYMLINK ? 0o777 : type === DIRECTORY ? 0o755 : 0o644 };
}

/** A line of an ownership list. */
type Entry = readonly [path: string, user: number, group: number, mode?: number];

/** Cache of parsed ownership lists, by path. Images never change. */
const LIST_CACHE = new Map<string, ReadonlyMap<string, Ownership>>();

/**
 * The virtual owners and modes of a machine's files, keyed by real device and inode. On the real disk, all files belong to the user who runs
 * Momus and stay readable and writable, so that user's identity does not matter.
 */
export class FileOwners {
  private readonly assigned = new Map<string, { current: Ownership }>();
  private readonly imageOwners: ReadonlyMap<string, Ownership> | null;
  /** The ownership lists of mounted directories. */
  private readonly mountOwners: ReadonlyMap<string, Ownership>[] = [];

  /** If set, files on bind mounts get a fixed owner and a standard mode, which hides the real machine's owners and umask. */
  private readonly view: PathView | undefined;

  constructor({ folder, owners }: Image, view?: PathView) {
    this.view = view;
    this.imageOwners = owners === null ? null : readOwnershipList(folder, owners);
  }

  /** Adds the ownership list of a mounted directory. */
  mount(folder: string, list: string): void {
    this.mountOwners.push(readOwnershipList(folder, list));
  }

  /** Returns a file's ownership. A file on a bind mount (`isBindMounted`) belongs to the first ordinary user by default, as on most machines. */
  of(file: RealFile, isBindMounted = false): Ownership {
    const key = keyOf(file);
    const found = this.assigned.get(key)?.current ?? this.imageOwners?.get(key);
    if (found !== undefined) return found;
    for (const list of this.mountOwners) {
      const owner = list.get(key);
      if (owner !== undefined) return owner;
    }
    if (isBindMounted && this.view !== undefined)
      return { user: USER, group: USER, mode: this.view.usualMode(file.mode) & ALLPERMS };
    const owner = isBindMounted ? USER : 0;
    const usesRealIds = isBindMounted || this.imageOwners === null;
    return {
      user: usesRealIds && file.uid !== process.getuid!() ? file.uid : owner,
      group: usesRealIds && file.gid !== process.getgid!() ? file.gid : owner,
      mode: file.mode & ALLPERMS,
    };
  }

  /** Whether the run has assigned an owner to the file. */
  knows(file: RealFile): boolean {
    return this.assigned.has(keyOf(file));
  }

  /** Changes a file's owner or mode. Returns an undo function. */
  set(file: RealFile, before: Ownership, ownership: Ownership): () => void {
    const entry = this.assigned.get(keyOf(file)) ?? { current: before };
    this.assigned.set(keyOf(file), entry);
    entry.current = ownership;
    return () => {
      entry.current = before;
    };
  }

  /** Records a new file, which may have reused the inode of a removed file. */
  created(file: RealFile, ownership: Ownership): void {
    this.assigned.set(keyOf(file), { current: ownership });
  }

  /** Saves a file's ownership, since its inode may be reused. The returned function applies it to a copy or restored version of the file. */
  save(file: RealFile, isBindMounted = false): (next: RealFile) => void {
    const entry = this.assigned.get(keyOf(file)) ?? { current: this.of(file, isBindMounted) };
    return (next) => {
      this.assigned.set(keyOf(next), entry);
    };
  }
}

/** The ownership tables of shared volumes, by real directory. */
const VOLUME_OWNERS = new Map<string, FileOwners>();

export function ownersOfShared(folder: string): FileOwners {
  const owners = VOLUME_OWNERS.get(folder) ?? new FileOwners({ folder, owners: null });
  VOLUME_OWNERS.set(folder, owners);
  return owners;
}

function keyOf({ dev, ino }: Pick<RealFile, 'dev' | 'ino'>): string {
  return `${dev} ${ino}`;
}

function readOwnershipList(folder: string, list: string): ReadonlyMap<string, Ownership> {
  const found = LIST_CACHE.get(list);
  if (found !== undefined) return found;
  const owners = new Map<string, Ownership>();
  outside(() => {
    for (const line of readFileSync(list, 'utf8').split('\n')) {
      if (line === '') continue;
      const [path, user, group, mode] = JSON.parse(line) as Entry;
      const stats = lstatSync(join(folder, path), { throwIfNoEntry: false });
      if (stats !== undefined)
        owners.set(keyOf(stats), { user, group, mode: (mode ?? stats.mode) & ALLPERMS });
    }
  });
  LIST_CACHE.set(list, owners);
  return owners;
}

import { lstatSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { outside } from '../../../../core/determinism/thread-state.ts';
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

/** An unpacked image of a file system, and the list of its owners; null: the real disk has them. */
export interface Image {
  readonly folder: string;
  readonly owners: string | null;
}

const ALLPERMS = 0o7777;

/** The owner and the permissions of a file that Momus makes for a machine: those on the real disk depend on the umask of its user. */
export function ownedByRoot(file: Pick<RealFile, 'mode'>): Ownership {
  const type = file.mode & TYPE_MASK;
  return { user: 0, group: 0, mode: type === SYMLINK ? 0o777 : type === DIRECTORY ? 0o755 : 0o644 };
}

/** A line of the list beside an image. */
type Entry = readonly [path: string, user: number, group: number, mode?: number];

/** Owners in images, which stay as they are, by the lists beside them. */
const LISTED = new Map<string, ReadonlyMap<string, Ownership>>();

/**
 * The owners and permissions of a machine's files, as its programs see them. On the real disk all belong to the user of Momus, who may always read and write them: so it makes no difference who that is. Files are known by
 * device and inode.
 */
export class FileOwners {
  private readonly known = new Map<string, { now: Ownership }>();
  private readonly listed: ReadonlyMap<string, Ownership> | null;
  /** The lists beside folders that are mounted. */
  private readonly mounted: ReadonlyMap<string, Ownership>[] = [];

  constructor({ folder, owners }: Image) {
    this.listed = owners === null ? null : listIn(folder, owners);
  }

  /** Notes the owners in a folder that is mounted. */
  mount(folder: string, list: string): void {
    this.mounted.push(listIn(folder, list));
  }

  /** `isBrought`: the file was there before the machine, and is not of its image. As on most machines, it belongs to the first ordinary user. */
  of(file: RealFile, isBrought = false): Ownership {
    const key = keyOf(file);
    const known = this.known.get(key)?.now ?? this.listed?.get(key);
    if (known !== undefined) return known;
    for (const list of this.mounted) {
      const owner = list.get(key);
      if (owner !== undefined) return owner;
    }
    const owner = isBrought ? USER : 0;
    const isKnown = isBrought || this.listed === null;
    return {
      user: isKnown && file.uid !== process.getuid!() ? file.uid : owner,
      group: isKnown && file.gid !== process.getgid!() ? file.gid : owner,
      mode: file.mode & ALLPERMS,
    };
  }

  /** Whether anybody was given the file. */
  knows(file: RealFile): boolean {
    return this.known.has(keyOf(file));
  }

  /** Gives a file to somebody, or other permissions than those before. Returns the function that undoes it. */
  set(file: RealFile, before: Ownership, ownership: Ownership): () => void {
    const entry = this.known.get(keyOf(file)) ?? { now: before };
    this.known.set(keyOf(file), entry);
    entry.now = ownership;
    return () => {
      entry.now = before;
    };
  }

  /** Notes that a file is new. It may have the inode of a removed one. */
  created(file: RealFile, ownership: Ownership): void {
    this.known.set(keyOf(file), { now: ownership });
  }

  /** Keeps the owner of a file. The returned function gives it to the file that has taken the place of this one: until then another may get its inode. */
  keep(file: RealFile, isBrought = false): (next: RealFile) => void {
    const entry = this.known.get(keyOf(file)) ?? { now: this.of(file, isBrought) };
    return (next) => {
      this.known.set(keyOf(next), entry);
    };
  }
}

/** Owners of files in folders that several machines have, by these folders. */
const SHARED = new Map<string, FileOwners>();

export function ownersOfShared(folder: string): FileOwners {
  const owners = SHARED.get(folder) ?? new FileOwners({ folder, owners: null });
  SHARED.set(folder, owners);
  return owners;
}

function keyOf({ dev, ino }: Pick<RealFile, 'dev' | 'ino'>): string {
  return `${dev} ${ino}`;
}

function listIn(folder: string, list: string): ReadonlyMap<string, Ownership> {
  const known = LISTED.get(list);
  if (known !== undefined) return known;
  const owners = new Map<string, Ownership>();
  outside(() => {
    for (const line of readFileSync(list, 'utf8').split('\n')) {
      if (line === '') continue;
      const [path, user, group, mode] = JSON.parse(line) as Entry;
      const about = lstatSync(join(folder, path), { throwIfNoEntry: false });
      if (about !== undefined)
        owners.set(keyOf(about), { user, group, mode: (mode ?? about.mode) & ALLPERMS });
    }
  });
  LISTED.set(list, owners);
  return owners;
}

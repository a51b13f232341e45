import {
  accessSync,
  chmodSync,
  constants,
  copyFileSync,
  type Dirent,
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readlinkSync,
  type Stats,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { removeFile, removeTree } from '../../../core/runtime/remove.ts';
import { lookAt } from './look-at.ts';

/**
 * Kind of change that is about to happen at a path: something is made, unless there is something already; a file or folder, or its name, is changed; a folder gets another name, with all that is in it.
 */
export type ChangeOfFile = 'made' | 'changed' | 'moved';

/** Files that stay as they are, and of which a machine gets copies. */
export interface Originals {
  /** Where the original of a path lies. */
  of(path: string): string;
  /** Called when there is a copy, with the attributes of both. */
  onCopy(path: string, original: Stats, copy: Stats): void;
}

/** Permissions that the owner of a copy has at least: else an ordinary user could not put copies there. */
const OWNERS = 0o700;

/**
 * Copy-on-write view of files of the real disk for one machine. Files are copied before its programs change them, so that the originals
 * stay. When something changes in a folder, all its names are put among the copies; names of unchanged files are stand-ins there,
 * and lead to the originals.
 */
export class Copies {
  /** Folder with the copies, at the paths by which programs know them. */
  readonly folder: string;
  private readonly originals: Originals | null;
  /** Names among the copies that lead to originals. */
  private readonly standIns = new Set<string>();
  /** Folders among the copies that exist only for copies below them. */
  private readonly passages = new Set<string>();
  /** Folders whose names are those among the copies. */
  private readonly owned = new Set<string>();
  /** Whether anything was copied. */
  areAny = false;

  /** `originals`: absent: they lie at the paths by which programs know them, and their permissions and times are of no interest. */
  constructor(folder: string, originals?: Originals) {
    this.folder = folder;
    this.originals = originals ?? null;
  }

  /** Real path of a file as this machine sees it. `path`: one without links, here and below. */
  real(path: string): string {
    return this.areAny ? this.locate(path) : this.original(path);
  }

  /** To be called before something changes at this path. */
  change(path: string, how: ChangeOfFile): void {
    if (how === 'made' && lookAt(this.locate(path)) !== null) return;
    if (!existsSync(this.locate(dirname(path)))) return;
    this.own(dirname(path));
    const copy = this.copyOf(path);
    if (this.standIns.has(path) || this.passages.has(path)) this.copy(path, copy);
    if (how === 'moved' && lookAt(copy)?.isDirectory()) this.copyAllIn(path);
  }

  /** Takes away what is at a path, for something that is to be made there. */
  clear(path: string): void {
    this.own(dirname(path));
    this.standIns.delete(path);
    this.passages.delete(path);
    removeTree(this.copyOf(path));
  }

  /** Lets a name that was made here lead to its original, which it did not have before. */
  lead(path: string): void {
    if (this.isAmongCopies(path)) this.standIns.add(path);
  }

  private copy(path: string, copy: string): void {
    const original = this.original(path);
    const about = lookAt(original);
    if (about?.isDirectory()) {
      this.own(path);
      return;
    }
    // Where that fails, the name still leads to the original.
    if (about?.isFile()) accessSync(original, constants.R_OK);
    this.standIns.delete(path);
    if (about === null) return;
    if (about.isFile()) {
      removeFile(copy);
      copyFileSync(original, copy, constants.COPYFILE_FICLONE);
    }
    this.takeOver(path, about);
  }

  /** Copies everything in a folder that is about to get another name. */
  private copyAllIn(folder: string): void {
    const below = [...this.standIns, ...this.passages].filter((path) => path.startsWith(`${folder}/`));
    for (const path of below) this.change(path, 'moved');
  }

  private original(path: string): string {
    return this.originals?.of(path) ?? path;
  }

  private locate(path: string): string {
    return this.isAmongCopies(path) ? this.copyOf(path) : this.original(path);
  }

  /** Whether a path is to be looked up among the copies: also one below a removed folder, where nothing is left. */
  private isAmongCopies(path: string): boolean {
    for (let at = path; ; at = dirname(at)) {
      if (this.standIns.has(at) || this.passages.has(at)) return false;
      if (this.owned.has(at)) return true;
      if (at === '/') return false;
    }
  }

  private copyOf(path: string): string {
    return join(this.folder, path);
  }

  /** Puts all names of a folder among the copies, which have them from now on. */
  private own(folder: string): void {
    if (this.isAmongCopies(folder)) return;
    this.areAny = true;
    const copy = this.copyOf(folder);
    for (let above = folder; !existsSync(this.copyOf(above)); above = dirname(above)) {
      this.passages.add(above);
      if (above === '/') break;
    }
    mkdirSync(copy, { recursive: true });
    const original = this.original(folder);
    for (const entry of readdirSync(original, { withFileTypes: true })) {
      const path = join(folder, entry.name);
      if (existsSync(this.copyOf(path))) continue;
      this.standIns.add(path);
      standFor(entry, join(original, entry.name), this.copyOf(path));
    }
    this.passages.delete(folder);
    this.standIns.delete(folder);
    this.owned.add(folder);
    this.takeOver(folder, lstatSync(original));
  }

  /** Gives a copy the permissions and times of its original. */
  private takeOver(path: string, original: Stats): void {
    if (this.originals === null) return;
    const copy = this.copyOf(path);
    const { atime, mode, mtime } = original;
    if (!original.isSymbolicLink()) {
      chmodSync(copy, (mode & 0o7777) | OWNERS);
      utimesSync(copy, atime, mtime);
    }
    this.originals.onCopy(path, original, lstatSync(copy));
  }
}

function standFor(entry: Dirent, original: string, copy: string): void {
  if (entry.isSymbolicLink()) symlinkSync(readlinkSync(original), copy);
  else if (entry.isDirectory()) mkdirSync(copy);
  else writeFileSync(copy, '');
}

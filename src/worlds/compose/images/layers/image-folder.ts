import {
  chmodSync,
  closeSync,
  lchownSync,
  linkSync,
  lstatSync,
  lutimesSync,
  mkdirSync,
  openSync,
  readdirSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { basename, dirname, join, posix } from 'node:path';
import { removeTree } from '../../../../core/runtime/remove.ts';
import { resolveWithin } from '../../host/image-files.ts';
import { readTar, type TarEntry } from '../archives/tar.ts';

/** Marks of deleted files among the names of a layer (OCI image specification, layers). */
const DELETED = '.wh.';
const ALL_DELETED = '.wh..wh..opq';
/** Notes of aufs for itself, and what lies below them. */
const OF_AUFS = /(^|\/)\.wh\.\.wh\.(?!\.opq$)/;

/** Rights that the user who unpacks an image needs to read and delete it. */
const OWN_FILE = 0o600;
const OWN_FOLDER = 0o700;

/** Most files in all layers of an image. */
const MAX_ENTRIES = 5_000_000;

/** Sets an extended attribute of a file, as far as its file system has such. */
export type SetAttribute = (file: string, name: string, value: Buffer) => void;

/** A folder that no layer describes. */
const PLAIN_FOLDER = {
  ...{ type: 'folder', uid: 0, gid: 0, mode: 0o755, mtime: 0, target: '', attributes: new Map() },
} as const satisfies Partial<TarEntry>;

type Owner = readonly [uid: number, gid: number, mode?: number];

/**
 * Folder into which the layers of an image are unpacked, each over those before it. Nothing is written outside, whatever the layers say. `setAttribute`
 * is null for an ordinary user, who can't have files of others: then `writeOwners` makes the list of them.
 */
export class ImageFolder {
  private readonly root: string;
  private readonly setAttribute: SetAttribute | null;
  private readonly owners = new Map<string, Owner>();
  /** Times of folders, which change as long as something is written there. */
  private readonly folderTimes = new Map<string, number>();
  /** Paths that the layer at hand has brought, with the folders above them. */
  private fresh = new Set<string>();
  private entries = 0;
  /** Real paths of folders by their names: most entries lie beside the one before them. */
  private readonly folders = new Map<string, string>();

  constructor(root: string, setAttribute: SetAttribute | null) {
    this.root = root;
    this.setAttribute = setAttribute;
    mkdirSync(root);
    this.describe('/', PLAIN_FOLDER);
  }

  /** Unpacks a layer. Throws an `Error` that names the entry which can't be. */
  async apply(layer: AsyncIterable<Buffer>): Promise<void> {
    this.fresh = new Set(['/']);
    for await (const entry of readTar(layer)) {
      if (++this.entries > MAX_ENTRIES) throw new Error(`it has more than ${MAX_ENTRIES} files`);
      await this.add(entry);
    }
  }

  /** Gives folders the times that they have in the image. */
  finish(): void {
    for (const [path, time] of this.folderTimes)
      if (this.isFolder(path)) utimesSync(join(this.root, path), time, time);
  }

  /** Writes the owners, and the modes that the disk doesn't have, as JSON Lines. */
  writeOwners(file: string): void {
    const lines = [...this.owners]
      .filter(([path]) => this.find(path) !== undefined)
      .map(([path, owner]) => `${JSON.stringify([path, ...owner])}\n`);
    writeFileSync(file, lines.join(''));
  }

  private async add(entry: TarEntry): Promise<void> {
    if (OF_AUFS.test(entry.name)) return;
    const path = this.placeOf(entry.name);
    const name = basename(path);
    if (name.startsWith(DELETED)) {
      this.hide(dirname(path), name);
      return;
    }
    if (entry.type === 'device' || entry.type === 'fifo') {
      this.remove(path);
      return;
    }
    if (entry.type === 'folder') this.makeFolder(path);
    else await this.makeFile(path, entry);
    this.keep(path);
    this.describe(path, entry);
  }

  /** The real path for an entry, whose folder may be a link to another one. */
  private placeOf(name: string): string {
    const path = posix.normalize(`./${name}`).replace(/\/$/, '');
    if (path === '..' || path.startsWith('../'))
      throw new Error(`${JSON.stringify(name)} leads out of the image`);
    if (path === '.') return '/';
    const folder = dirname(path);
    let real = this.folders.get(folder);
    if (real === undefined) {
      real = resolveWithin(this.root, folder, () => {
        throw new Error(
          `${JSON.stringify(name)} would be written through a link that leads out of the image`,
        );
      });
      this.makeFolders(real);
      this.folders.set(folder, real);
    }
    return posix.join(real, basename(path));
  }

  /** Folders that no layer mentions. */
  private makeFolders(path: string): void {
    if (this.isFolder(path)) return;
    this.makeFolders(dirname(path));
    this.makeFolder(path);
    this.keep(path);
    this.describe(path, PLAIN_FOLDER);
  }

  private makeFolder(path: string): void {
    if (this.isFolder(path)) return;
    this.remove(path);
    mkdirSync(join(this.root, path), { mode: OWN_FOLDER });
  }

  private async makeFile(path: string, entry: TarEntry): Promise<void> {
    const file = join(this.root, path);
    if (entry.type === 'link') {
      const target = this.placeOf(entry.target);
      if (target === path) return;
      const found = this.find(target);
      if (found === undefined || found.isDirectory())
        throw new Error(
          `${JSON.stringify(entry.name)} is a link to ${JSON.stringify(entry.target)}, which is no file`,
        );
      this.remove(path);
      linkSync(join(this.root, target), file);
      return;
    }
    this.remove(path);
    if (entry.type === 'symlink') {
      symlinkSync(entry.target, file);
      return;
    }
    const descriptor = openSync(file, 'wx', OWN_FILE);
    try {
      for await (const part of entry.content())
        for (let at = 0; at < part.length; ) at += writeSync(descriptor, part, at);
    } finally {
      closeSync(descriptor);
    }
  }

  /** Sets owner, mode, attributes and times, or notes them. */
  private describe(
    path: string,
    { type, uid, gid, mode, mtime, attributes, target }: Omit<TarEntry, 'name' | 'size' | 'at' | 'content'>,
  ): void {
    const file = join(this.root, path);
    if (type === 'link') {
      // It is the same file under another name, with all that belongs to it.
      const owner = this.owners.get(this.placeOf(target));
      if (owner !== undefined) this.owners.set(path, owner);
      else this.owners.delete(path);
      return;
    }
    if (this.setAttribute !== null) {
      lchownSync(file, uid, gid);
      if (type !== 'symlink') chmodSync(file, mode);
      for (const [name, value] of attributes) this.setAttribute(file, name, value);
    } else {
      const onDisk = (mode & 0o777) | (type === 'folder' ? OWN_FOLDER : OWN_FILE);
      if (type !== 'symlink') chmodSync(file, onDisk);
      const isAsOnDisk = type === 'symlink' || onDisk === mode;
      if (isAsOnDisk && uid === 0 && gid === 0) this.owners.delete(path);
      else this.owners.set(path, isAsOnDisk ? [uid, gid] : [uid, gid, mode]);
    }
    if (type === 'folder') this.folderTimes.set(path, mtime);
    else lutimesSync(file, mtime, mtime);
  }

  /** Applies a mark of deleted files. */
  private hide(folder: string, mark: string): void {
    if (mark === ALL_DELETED) {
      this.removeOlder(folder);
      return;
    }
    const name = mark.slice(DELETED.length);
    if (['', '.', '..'].includes(name))
      throw new Error(`${JSON.stringify(posix.join(folder, mark))} deletes no file`);
    const path = posix.join(folder, name);
    if (this.fresh.has(path)) this.removeOlder(path);
    else this.remove(path);
  }

  /** Empties a folder, but for what this layer has brought. */
  private removeOlder(folder: string): void {
    if (!this.isFolder(folder)) return;
    for (const name of readdirSync(join(this.root, folder))) {
      const path = posix.join(folder, name);
      if (this.fresh.has(path)) this.removeOlder(path);
      else this.remove(path);
    }
  }

  private remove(path: string): void {
    if (path === '/') throw new Error('a layer replaces the root of the image');
    const found = this.find(path);
    if (found === undefined) return;
    removeTree(join(this.root, path));
    // Names may lead elsewhere now.
    if (!found.isFile()) this.folders.clear();
  }

  private keep(path: string): void {
    for (let at = path; !this.fresh.has(at); at = dirname(at)) this.fresh.add(at);
  }

  private isFolder(path: string): boolean {
    return this.find(path)?.isDirectory() ?? false;
  }

  private find(path: string) {
    return lstatSync(join(this.root, path), { throwIfNoEntry: false });
  }
}

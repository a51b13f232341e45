import { existsSync, lstatSync, readdirSync, readFileSync, readlinkSync, realpathSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { outside } from '../../../core/determinism/thread-state.ts';

/** A directory entry on the real disk. */
export interface HostEntry {
  readonly name: string;
  readonly kind: 'file' | 'directory' | 'link';
  readonly executable: boolean;
  /** Size of a file in bytes. */
  readonly size: number;
  /** Target of a link. */
  readonly target: string | null;
}

/** A symbolic link in the path to a directory. */
export interface HostLink {
  readonly path: string;
  readonly target: string;
}

/**
 * A read-only view of a real directory, typically a project with its packages. Each part is read on first use and
 * cached, so all machines and all runs that share the view see the same contents.
 */
export class HostFolder {
  /** The canonical path. */
  readonly path: string;
  /**
   * The symbolic links in the original, unresolved path. They are recreated on simulated machines, so that programs can
   * use that path too.
   */
  readonly links: readonly HostLink[];
  private readonly listings = new Map<string, readonly HostEntry[]>();
  private readonly contents = new Map<string, Uint8Array>();
  /** The inode, size and mtime of each project file when it was read. Packages are assumed not to change. */
  private readonly stamps = new Map<string, string>();

  constructor(path: string) {
    this.path = realPathOf(resolve(path));
    this.links = symlinksIn(resolve(path));
  }

  /**
   * Refreshes the cache for two harmless kinds of change: new hidden directories, and edits to files that no run has
   * read. Returns false if anything else has changed, which makes the cache stale. Call it only between runs.
   */
  catchUp(): boolean {
    if (![...this.stamps].every(([path, stamp]) => stampOf(path) === stamp || this.addHiddenFolders(path)))
      return false;
    // Writing to a file leaves its directory's stamp unchanged. If no run has read the file, only its listed size and mode are stale.
    for (const path of this.stamps.keys())
      if (this.listings.has(path)) this.listings.set(path, listingOf(path));
    return true;
  }

  /**
   * Refreshes a listing if its only change is new hidden directories, and returns whether it did. For example, the first
   * run in a project creates `.momus`. Module resolution never searches hidden directories, so cached resolutions stay valid.
   */
  private addHiddenFolders(path: string): boolean {
    const previous = this.listings.get(path);
    if (previous === undefined || !lstatSync(path, { throwIfNoEntry: false })?.isDirectory()) return false;
    const stamp = stampOf(path);
    const listing = listingOf(path);
    const isOld = ({ name, kind }: HostEntry) =>
      kind !== 'directory' || !name.startsWith('.') || previous.some((entry) => entry.name === name);
    const old = listing.filter(isOld);
    if (old.length === listing.length || !isDeepStrictEqual(old, previous)) return false;
    this.listings.set(path, listing);
    this.stamps.set(path, stamp);
    return true;
  }

  /** Lists a directory, sorted by name, without sockets and devices. */
  list(path: string): readonly HostEntry[] {
    const cached = this.listings.get(path);
    if (cached !== undefined) return cached;
    this.recordStamp(path);
    const listing = outside(() => listingOf(path));
    this.listings.set(path, listing);
    return listing;
  }

  /** Returns a file's bytes, which are shared and must not be modified. */
  read(path: string): Uint8Array {
    let bytes = this.contents.get(path);
    if (bytes === undefined) {
      this.recordStamp(path);
      bytes = outside(() => readFileSync(path));
      this.contents.set(path, bytes);
    }
    return bytes;
  }

  private recordStamp(path: string): void {
    if (!path.includes('node_modules'))
      this.stamps.set(
        path,
        outside(() => stampOf(path)),
      );
  }
}

/** Resolves the symbolic links in the part of a path that exists. */
export function realPathOf(path: string): string {
  if (existsSync(path)) return realpathSync(path);
  return dirname(path) === path ? path : join(realPathOf(dirname(path)), basename(path));
}

/** Lists the symbolic links that are followed while resolving a path. */
function symlinksIn(path: string): HostLink[] {
  if (dirname(path) === path) return [];
  const parentLinks = symlinksIn(dirname(path));
  if (!lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink()) return parentLinks;
  const target = readlinkSync(path);
  const realParent = realPathOf(dirname(path));
  return [
    ...parentLinks,
    { path: join(realParent, basename(path)), target },
    ...symlinksIn(resolve(realParent, target)),
  ];
}

function stampOf(path: string): string {
  const stats = lstatSync(path, { throwIfNoEntry: false });
  return stats === undefined ? 'none' : `${stats.ino} ${stats.size} ${stats.mtimeMs}`;
}

function listingOf(directory: string): HostEntry[] {
  const listing = readdirSync(directory).flatMap((name) => entryOf(directory, name));
  return listing.sort((a, b) => (a.name < b.name ? -1 : 1));
}

function entryOf(directory: string, name: string): HostEntry[] {
  const path = join(directory, name);
  const stats = lstatSync(path, { throwIfNoEntry: false });
  if (stats === undefined) return [];
  const common = { name, executable: (stats.mode & 0o100) !== 0, size: stats.size, target: null };
  if (stats.isFile()) return [{ ...common, kind: 'file' }];
  if (stats.isDirectory()) return [{ ...common, kind: 'directory' }];
  return stats.isSymbolicLink() ? [{ ...common, kind: 'link', target: readlinkSync(path) }] : [];
}

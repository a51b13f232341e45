import { readlinkSync, type Stats } from 'node:fs';
import { dirname } from 'node:path';
import { lookAt } from '../../disk/look-at.ts';
import type { Ownership } from '../users/permissions.ts';

/** The maximum number of symlinks in one resolution (path_resolution(7)). */
const MAX_LINKS = 40;

/** Capacity of the directory cache. */
const MAX_FOLDERS = 10_000;

/** Magic links in /proc to a process's executable and open files. The real kernel can follow them even to deleted files. */
const OPEN_FILE = /^\/proc\/\d+\/(?:task\/\d+\/)?(?:exe|fd\/\d+)$/;

export interface FoundPath {
  /** The virtual path with symlinks resolved. */
  readonly path: string;
  /** The corresponding real path. */
  readonly real: string;
  /** Whether the real kernel would reach the same file through the program's original path. */
  readonly isSame: boolean;
  /** The directories that were searched, in order. */
  readonly searched: readonly string[];
  /** The file's attributes, if the lookup has read them. Null if the file does not exist. */
  readonly about?: Stats | null | undefined;
}

interface Walk extends FoundPath {
  /** Whether every component exists. */
  readonly isThere: boolean;
  /** Whether every symlink followed, and every directory left through `..`, has the same virtual and real path. */
  readonly isPlain: boolean;
  /** The directories searched to reach an entry of this directory: `searched` and the directory itself. */
  readonly within: readonly string[];
}

/** Whether `path` is `folder` or is inside it. */
export function isBelow(path: string, folder: string): boolean {
  return path.startsWith(folder) && (path.length === folder.length || path[folder.length] === '/');
}

/** Options of path resolution. */
export interface Following {
  /** Whether to follow a final symlink. */
  readonly last?: boolean;
  /** The PID to which /proc/self resolves. */
  readonly by?: number;
}

/**
 * Resolves virtual paths (path_resolution(7)). The real kernel cannot do this: a symlink could lead it out of the machine's files, and programs
 * would then modify the real disk.
 */
export class Paths {
  private readonly place: (path: string) => string;
  /** Translates the target of the symlink at a virtual path. */
  private readonly textOf: (path: string, link: string) => string;
  /** Whether symlinks on disk contain virtual paths instead of real paths. */
  private readonly hasOwnLinks: boolean;
  /** Whether a directory is shared with other machines. */
  private readonly isCommon: (path: string) => boolean;
  /** Cache of resolved directories, keyed by the unresolved path. */
  private readonly folders = new Map<string, Walk>();
  /** Cache of directory ownership, filled by `permissions.ts`. */
  readonly owners = new Map<string, Ownership>();
  /** Every directory and symlink that a cached resolution may depend on. */
  private readonly passed = new Set<string>();

  /** `place` maps a resolved virtual path to a real path, and `seen` is its inverse. */
  constructor(
    place: (path: string) => string,
    textOf: (path: string, link: string) => string,
    hasOwnLinks: boolean,
    isCommon: (path: string) => boolean,
  ) {
    this.place = place;
    this.textOf = textOf;
    this.hasOwnLinks = hasOwnLinks;
    this.isCommon = isCommon;
  }

  find(given: string, { last = false, by = 0 }: Following): FoundPath {
    const path = given.endsWith('/') ? given.replace(/\/+$/, '') : given;
    const end = path.lastIndexOf('/');
    const name = path.slice(end + 1);
    if (name === '' || name === '.' || name === '..') return this.walk(path, { last: true, by });
    const folder = this.folder(path.slice(0, end), by);
    const whole = `${folder.path === '/' ? '' : folder.path}/${name}`;
    const isSelf = folder.path === '/proc' && /^(?:thread-)?self$/.test(name);
    const real = this.place(whole);
    const about = last && !isSelf ? lookAt(real) : undefined;
    if (isSelf || (last && this.linkAt(whole, real, true, about) !== null)) {
      const found = this.walk(whole, { last: last || isSelf, by });
      // The walk has repeated the components before the symlink, so skip them.
      const afterLink = found.searched.slice(whole.split('/').length - 1);
      return {
        ...found,
        isSame: folder.isPlain && found.isSame,
        searched: [...folder.within, ...afterLink],
      };
    }
    return { path: whole, real, isSame: folder.isPlain && real === whole, searched: folder.within, about };
  }

  /** Invalidates the cache if it depends on a name that was removed or replaced. */
  forget(path: string): void {
    if (this.passed.has(path)) this.forgetAll();
  }

  forgetAll(): void {
    this.folders.clear();
    this.passed.clear();
    this.owners.clear();
  }

  private folder(path: string, by: number): Walk {
    const known = this.folders.get(path);
    if (known !== undefined) return known;
    const found = this.walk(path, { last: true, by });
    if (!found.isThere || path.startsWith('/proc') || found.path.startsWith('/proc')) return found;
    // Do not cache shared directories: another machine's changes would not invalidate the entry.
    if (found.within.some(this.isCommon)) return found;
    if (this.folders.size >= MAX_FOLDERS) this.forgetAll();
    this.folders.set(path, found);
    return found;
  }

  private walk(path: string, { last, by }: Required<Following>): Walk {
    const remaining = path.split('/').reverse();
    let at = '';
    let isPlain = true;
    let isThere = true;
    const searched: string[] = [];
    for (let links = 0; remaining.length > 0; ) {
      const name = remaining.pop()!;
      if (name !== '') searched.push(at || '/');
      if (name === '..') {
        const folder = this.place(at || '/');
        if (!lookAt(folder)?.isDirectory()) {
          // Leave the rest unresolved, so that the real kernel reports the right error.
          const rest = ['', name, ...remaining.reverse()].join('/');
          const directories = { searched, within: searched };
          return {
            path: at + rest,
            real: folder + rest,
            isSame: false,
            isPlain,
            isThere: false,
            ...directories,
          };
        }
        isPlain &&= folder === (at || '/');
        at = dirname(at || '/').replace(/^\/$/, '');
      }
      if (name === '' || name === '.' || name === '..') continue;
      const next = at === '/proc' && /^(?:thread-)?self$/.test(name) ? `/proc/${by}` : `${at}/${name}`;
      const isLast = remaining.every((component) => component === '');
      const real = this.place(next);
      const about = lookAt(real);
      const link = isLast && !last ? null : this.linkAt(next, real, isLast, about);
      isThere &&= about !== null;
      this.passed.add(next);
      if (link === null || ++links > MAX_LINKS) at = next;
      else {
        isPlain &&= real === next;
        if (link.startsWith('/')) at = '';
        remaining.push(...link.split('/').reverse());
      }
    }
    const found = at || '/';
    const real = this.place(found);
    const directories = { searched, within: [...searched, found] };
    return { path: found, real, isSame: isPlain && real === found, isPlain, isThere, ...directories };
  }

  /** The target of the symlink at `path`. Null if it is not a symlink, or is a magic link that only the real kernel can follow. */
  private linkAt(
    path: string,
    real: string,
    isLast: boolean,
    about: Stats | null | undefined,
  ): string | null {
    if (!about?.isSymbolicLink()) return null;
    const link = readlinkSync(real);
    if (!OPEN_FILE.test(path)) return this.textOf(path, link);
    const isFile = link.startsWith('/') && !link.startsWith('/dev/') && lookAt(link) !== null;
    // In an image, the process runs a patched copy of its executable, so resolve `exe` to the original.
    return isFile && (this.hasOwnLinks || !(isLast && path.endsWith('/exe')))
      ? this.textOf(path, link)
      : null;
  }
}

import { readlinkSync, type Stats } from 'node:fs';
import { dirname } from 'node:path';
import { lookAt } from '../../disk/look-at.ts';
import type { Ownership } from '../users/permissions.ts';

/** Links that the kernel follows on one path (path_resolution(7)). */
const MAX_LINKS = 40;

/** Folders that are remembered, at most. */
const MAX_FOLDERS = 10_000;

/** Links in /proc to whatever a process has open, and to its program: the real kernel knows files there that have lost their names. */
const OPEN_FILE = /^\/proc\/\d+\/(?:task\/\d+\/)?(?:exe|fd\/\d+)$/;

export interface FoundPath {
  /** The path without symbolic links, as programs see it. */
  readonly path: string;
  /** Where that lies on the real disk. */
  readonly real: string;
  /** The real kernel finds the same file by the path that the program has given. */
  readonly isSame: boolean;
  /** Folders in which a name was looked up on the way, in this order. */
  readonly searched: readonly string[];
  /** The attributes of the file, if the search has read them; null: there is none. */
  readonly about?: Stats | null | undefined;
}

interface Walk extends FoundPath {
  /** All folders on the way exist. */
  readonly isThere: boolean;
  /** All links on the way, and all folders that it leaves again, are those of the real disk. */
  readonly isPlain: boolean;
  /** Folders that are searched for a name below: those on the way, and where it leads. */
  readonly within: readonly string[];
}

export function isBelow(path: string, folder: string): boolean {
  return path.startsWith(folder) && (path.length === folder.length || path[folder.length] === '/');
}

/** How a path is to be followed. */
export interface Following {
  /** Also a link at its end. */
  readonly last?: boolean;
  /** The number of the process that asks, which /proc/self leads to. */
  readonly by?: number;
}

/**
 * Follows paths on the disk that a machine sees (path_resolution(7)). The real kernel can't: its links would lead from files of the machine to the real disk, and programs would change
 * that.
 */
export class Paths {
  private readonly place: (path: string) => string;
  private readonly seen: (path: string) => string;
  /** Whether links on disks say paths as programs see them; else they say real ones. */
  private readonly hasOwnLinks: boolean;
  /** Whether other machines change a folder, too. */
  private readonly isCommon: (path: string) => boolean;
  /** Where the folders of paths lead, by their texts. */
  private readonly folders = new Map<string, Walk>();
  /** Owners of folders on the way, noted by `permissions.ts`. */
  readonly owners = new Map<string, Ownership>();
  /** Folders and links on the way to them. */
  private readonly passed = new Set<string>();

  /** `place`: where a file lies on the real disk, by a path without links. `seen`: its opposite. */
  constructor(
    place: (path: string) => string,
    seen: (path: string) => string,
    hasOwnLinks: boolean,
    isCommon: (path: string) => boolean,
  ) {
    this.place = place;
    this.seen = seen;
    this.hasOwnLinks = hasOwnLinks;
    this.isCommon = isCommon;
  }

  /** The text of a link, as programs see it. `path`: where it is. */
  textOf(path: string, link: string): string {
    return this.hasOwnLinks && !isBelow(path, '/proc') ? link : this.seen(link);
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
      // Up to the link, it went the same way again.
      const behind = found.searched.slice(whole.split('/').length - 1);
      return {
        ...found,
        isSame: folder.isPlain && found.isSame,
        searched: [...folder.within, ...behind],
      };
    }
    return { path: whole, real, isSame: folder.isPlain && real === whole, searched: folder.within, about };
  }

  /** To be called when a name is removed or gets another meaning. */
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
    // Nobody says here when a link on its way leads elsewhere.
    if (found.within.some(this.isCommon)) return found;
    if (this.folders.size >= MAX_FOLDERS) this.forgetAll();
    this.folders.set(path, found);
    return found;
  }

  private walk(path: string, { last, by }: Required<Following>): Walk {
    const left = path.split('/').reverse();
    let at = '';
    let isPlain = true;
    let isThere = true;
    const searched: string[] = [];
    for (let links = 0; left.length > 0; ) {
      const name = left.pop()!;
      if (name !== '') searched.push(at || '/');
      if (name === '..') {
        const folder = this.place(at || '/');
        if (!lookAt(folder)?.isDirectory()) {
          // The real kernel knows why it can't be passed.
          const rest = ['', name, ...left.reverse()].join('/');
          const way = { searched, within: searched };
          return { path: at + rest, real: folder + rest, isSame: false, isPlain, isThere: false, ...way };
        }
        isPlain &&= folder === (at || '/');
        at = dirname(at || '/').replace(/^\/$/, '');
      }
      if (name === '' || name === '.' || name === '..') continue;
      const next = at === '/proc' && /^(?:thread-)?self$/.test(name) ? `/proc/${by}` : `${at}/${name}`;
      const isLast = left.every((one) => one === '');
      const real = this.place(next);
      const about = lookAt(real);
      const link = isLast && !last ? null : this.linkAt(next, real, isLast, about);
      isThere &&= about !== null;
      this.passed.add(next);
      if (link === null || ++links > MAX_LINKS) at = next;
      else {
        isPlain &&= real === next;
        if (link.startsWith('/')) at = '';
        left.push(...link.split('/').reverse());
      }
    }
    const found = at || '/';
    const real = this.place(found);
    const way = { searched, within: [...searched, found] };
    return { path: found, real, isSame: isPlain && real === found, isPlain, isThere, ...way };
  }

  /** Text of the link at a path; null: there is none, or it leads to an open file that has no other name. */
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
    // In a root of its own a program runs from a file that differs a little from the one in the image.
    return isFile && (this.hasOwnLinks || !(isLast && path.endsWith('/exe'))) ? this.seen(link) : null;
  }
}

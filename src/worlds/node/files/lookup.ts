import { FileError } from './file-error.ts';
import { type Inode, isDirectory, namesIn } from './inode.ts';
import { EXECUTE, requirePermission } from './permissions.ts';

/** Result of a path lookup. */
export interface Place {
  readonly directory: Inode;
  /** Last part of the path: `.` and `..` as they stand, `/` for the root. */
  readonly name: string;
  readonly inode: Inode | null;
  /** Whether the path ends in a slash, which requires a directory. */
  readonly slash: boolean;
}

/**
 * Treatment of a symbolic link at the end of a path: `keep` follows it only before a slash, where a directory must be; `name`
 * never does, since the call is about the name itself.
 */
export type LastLink = 'follow' | 'keep' | 'name';

const MAX_LINKS = 40;
const LONGEST_PATH = 4095;
const LONGEST_NAME = 255;

/**
 * Resolves an absolute path as Linux does (path_resolution(7)). Throws a `FileError` if the directory of its last part can't
 * be reached. `creates`: the call makes a file if there is none, so neither the path nor a link may end in a slash.
 */
export function lookup(root: Inode, path: string, lastLink: LastLink, { creates = false } = {}): Place {
  if (path === '') throw new FileError('ENOENT');
  if (longerThan(path, LONGEST_PATH)) throw new FileError('ENAMETOOLONG');
  let parts = partsOf(path);
  let slash = path.endsWith('/');
  let links = 0;
  let directory = root;
  for (let i = 0; i < parts.length; i++) {
    const name = parts[i]!;
    const last = i === parts.length - 1;
    if (!isDirectory(directory)) throw new FileError('ENOTDIR');
    requirePermission(directory, EXECUTE);
    if (last && slash && creates && name !== '.' && name !== '..') throw new FileError('EISDIR');
    const inode = step(directory, name);
    const follows = !last || lastLink === 'follow' || (slash && lastLink === 'keep');
    if (inode?.target != null && follows) {
      if (++links > MAX_LINKS) throw new FileError('ELOOP');
      if (last && inode.target.endsWith('/')) slash = true;
      parts = [...partsOf(inode.target), ...parts.slice(i + 1)];
      if (inode.target.startsWith('/')) directory = root;
      i = -1;
      continue;
    }
    if (last) {
      if (slash && lastLink !== 'name' && inode !== null && !isDirectory(inode))
        throw new FileError('ENOTDIR');
      return { directory, name, inode, slash };
    }
    if (inode === null) throw new FileError('ENOENT');
    directory = inode;
  }
  return { directory, name: '/', inode: directory, slash };
}

/**
 * Fast lookup for simple paths, without links or errors: the inode, or null if there is none. Undefined means that the path
 * needs `lookup`. Module loaders look for many files that don't exist, and `lookup` would spend most time on exceptions.
 */
export function glance(root: Inode, path: string): Inode | null | undefined {
  let inode = root;
  for (let start = 1, end = 0; end < path.length; start = end + 1) {
    end = path.indexOf('/', start);
    if (end < 0) end = path.length;
    if (end === start) return undefined;
    const name = path.slice(start, end);
    if (name === '.' || name === '..' || !isDirectory(inode) || (inode.mode & 0o111) !== 0o111)
      return undefined;
    const next = namesIn(inode).get(name);
    if (next === undefined) return name.length < LONGEST_NAME / 3 ? null : undefined;
    if (next.target !== null) return undefined;
    inode = next;
  }
  return inode;
}

/** Inode at a path; throws ENOENT if there is none. */
export function find(root: Inode, path: string, lastLink: LastLink = 'follow'): Inode {
  const { inode } = lookup(root, path, lastLink);
  if (inode === null) throw new FileError('ENOENT');
  return inode;
}

function step(directory: Inode, name: string): Inode | null {
  if (name === '.') return directory;
  if (name === '..') return directory.parent ?? directory;
  if (longerThan(name, LONGEST_NAME)) throw new FileError('ENAMETOOLONG');
  return namesIn(directory).get(name) ?? null;
}

function partsOf(path: string): string[] {
  return path.split('/').filter((part) => part !== '');
}

/** Whether a text has more than so many bytes of UTF-8. Each UTF-16 unit has three at most. */
function longerThan(text: string, bytes: number): boolean {
  return text.length * 3 > bytes && Buffer.byteLength(text) > bytes;
}

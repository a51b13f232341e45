import { FileError } from './file-error.ts';
import { type Inode, isDirectory, namesIn } from './inode.ts';
import { EXECUTE, requirePermission } from './permissions.ts';

/** Result of a path lookup. */
export interface LookupResult {
  readonly directory: Inode;
  /** The last path component, which may be `.` or `..`; `/` for the root. */
  readonly name: string;
  readonly inode: Inode | null;
  /** Whether the path ends in a slash, which requires a directory. */
  readonly slash: boolean;
}

/**
 * How to treat a symbolic link in the last path component. `follow` always follows it. `keep` follows it only before a
 * trailing slash. `name` never does, for calls that operate on the directory entry itself.
 */
export type LastLink = 'follow' | 'keep' | 'name';

const MAX_LINKS = 40;
const MAX_PATH_BYTES = 4095;
const MAX_NAME_BYTES = 255;

/**
 * Resolves an absolute path as Linux does (path_resolution(7)). Throws a `FileError` if the parent directory cannot be
 * reached. `creates` means that the call creates a missing file, so neither the path nor a link target may end in a
 * slash.
 */
export function lookup(
  root: Inode,
  path: string,
  lastLink: LastLink,
  { creates = false } = {},
): LookupResult {
  if (path === '') throw new FileError('ENOENT');
  if (longerThan(path, MAX_PATH_BYTES)) throw new FileError('ENAMETOOLONG');
  let parts = partsOf(root.redirect?.(path) ?? path);
  let slash = path.endsWith('/');
  let links = 0;
  let directory = root;
  for (let i = 0; i < parts.length; i++) {
    const name = parts[i]!;
    const isLast = i === parts.length - 1;
    if (!isDirectory(directory)) throw new FileError('ENOTDIR');
    requirePermission(directory, EXECUTE);
    if (isLast && slash && creates && name !== '.' && name !== '..') throw new FileError('EISDIR');
    const inode = childOf(directory, name);
    const follows = !isLast || lastLink === 'follow' || (slash && lastLink === 'keep');
    if (inode?.target != null && follows) {
      if (++links > MAX_LINKS) throw new FileError('ELOOP');
      if (isLast && inode.target.endsWith('/')) slash = true;
      parts = [...partsOf(inode.target), ...parts.slice(i + 1)];
      if (inode.target.startsWith('/')) directory = root;
      i = -1;
      continue;
    }
    if (isLast) {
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
 * A fast path for `lookup` that does not throw. Returns the inode, null if it does not exist, or undefined if the path
 * needs a full `lookup` (symbolic links, dots, possible errors). Module loaders probe many missing files, and
 * exceptions would dominate their cost.
 */
export function fastLookup(root: Inode, originalPath: string): Inode | null | undefined {
  const path = root.redirect?.(originalPath) ?? originalPath;
  let inode = root;
  for (let start = 1, end = 0; end < path.length; start = end + 1) {
    end = path.indexOf('/', start);
    if (end < 0) end = path.length;
    if (end === start) return undefined;
    const name = path.slice(start, end);
    if (name === '.' || name === '..' || !isDirectory(inode) || (inode.mode & 0o111) !== 0o111)
      return undefined;
    const next = namesIn(inode).get(name);
    if (next === undefined) return name.length < MAX_NAME_BYTES / 3 ? null : undefined;
    if (next.target !== null) return undefined;
    inode = next;
  }
  return inode;
}

/** Returns the inode at a path. Throws ENOENT if there is none. */
export function find(root: Inode, path: string, lastLink: LastLink = 'follow'): Inode {
  const { inode } = lookup(root, path, lastLink);
  if (inode === null) throw new FileError('ENOENT');
  return inode;
}

function childOf(directory: Inode, name: string): Inode | null {
  if (name === '.') return directory;
  if (name === '..') return directory.parent ?? directory;
  if (longerThan(name, MAX_NAME_BYTES)) throw new FileError('ENAMETOOLONG');
  return namesIn(directory).get(name) ?? null;
}

function partsOf(path: string): string[] {
  return path.split('/').filter((part) => part !== '');
}

/**
 * Whether a string exceeds `bytes` in UTF-8. A UTF-16 unit takes at most three bytes, which allows a quick first check.
 */
function longerThan(text: string, bytes: number): boolean {
  return text.length * 3 > bytes && Buffer.byteLength(text) > bytes;
}

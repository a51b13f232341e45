import { FileError } from './file-error.ts';
import type { FileSystem } from './file-system.ts';
import { DIRECTORY, type Inode, isDirectory, namesIn, SYMLINK } from './inode.ts';
import { find, type LookupResult, lookup } from './lookup.ts';

// System calls that change directory entries, as in section 2 of the Linux manual. Paths are absolute; errors are
// `FileError`s.

export function mkdir(files: FileSystem, path: string, mode: number): void {
  addEntry(files, resolveNewEntry(files, path), files.newInode(DIRECTORY | (mode & 0o7777)));
}

export function symlink(files: FileSystem, target: string, path: string): void {
  if (target === '') throw new FileError('ENOENT');
  const entry = resolveNewEntry(files, path);
  if (entry.slash) throw new FileError('ENOENT');
  addEntry(files, entry, files.newInode(SYMLINK | 0o777, { target }));
}

export function link(files: FileSystem, from: string, to: string): void {
  const inode = find(files.root, from, 'keep');
  const entry = resolveNewEntry(files, to);
  if (entry.slash) throw new FileError('ENOENT');
  if (isDirectory(inode)) throw new FileError('EPERM');
  addEntry(files, entry, inode);
}

export function unlink(files: FileSystem, path: string): void {
  const { directory, name, inode, slash } = lookup(files.root, path, 'name');
  if (inode === null) throw new FileError('ENOENT');
  if (isDirectory(inode)) throw new FileError('EISDIR');
  if (slash) throw new FileError('ENOTDIR');
  files.rename([{ directory, name, inode: null }]);
}

export function rmdir(files: FileSystem, path: string): void {
  const { directory, name, inode } = lookup(files.root, path, 'name');
  if (inode === null) throw new FileError('ENOENT');
  if (name === '/') throw new FileError('EBUSY');
  if (name === '.') throw new FileError('EINVAL');
  if (name === '..') throw new FileError('ENOTEMPTY');
  if (!isDirectory(inode)) throw new FileError('ENOTDIR');
  if (namesIn(inode).size > 0) throw new FileError('ENOTEMPTY');
  files.rename([{ directory, name, inode: null }]);
}

export function rename(files: FileSystem, from: string, to: string): void {
  const source = lookup(files.root, from, 'name');
  const entry = lookup(files.root, to, 'name');
  const { inode } = source;
  if (isSpecial(source.name) || isSpecial(entry.name)) throw new FileError('EBUSY');
  if (inode === null) throw new FileError('ENOENT');
  if (!isDirectory(inode) && (source.slash || entry.slash)) throw new FileError('ENOTDIR');
  if (isWithin(entry.directory, inode)) throw new FileError('EINVAL');
  const replaced = entry.inode;
  if (replaced === inode) return;
  if (replaced !== null) {
    if (isWithin(source.directory, replaced)) throw new FileError('ENOTEMPTY');
    if (isDirectory(inode) && !isDirectory(replaced)) throw new FileError('ENOTDIR');
    if (!isDirectory(inode) && isDirectory(replaced)) throw new FileError('EISDIR');
    if (isDirectory(replaced) && namesIn(replaced).size > 0) throw new FileError('ENOTEMPTY');
  }
  files.rename([
    { directory: source.directory, name: source.name, inode: null },
    { directory: entry.directory, name: entry.name, inode },
  ]);
}

export function readlink(files: FileSystem, path: string): string {
  const { target } = find(files.root, path, 'keep');
  if (target === null) throw new FileError('EINVAL');
  return target;
}

/** Lists a directory in order of creation. */
export function readdir(files: FileSystem, path: string): readonly (readonly [name: string, inode: Inode])[] {
  const directory = find(files.root, path);
  if (!isDirectory(directory)) throw new FileError('ENOTDIR');
  return [...namesIn(directory)];
}

/** Resolves the path of an entry to be created. Throws EEXIST if it exists. */
function resolveNewEntry(files: FileSystem, path: string): LookupResult {
  const entry = lookup(files.root, path, 'name');
  if (entry.inode !== null) throw new FileError('EEXIST');
  return entry;
}

function addEntry(files: FileSystem, { directory, name }: LookupResult, inode: Inode): void {
  files.rename([{ directory, name, inode }]);
}

function isSpecial(name: string): boolean {
  return name === '/' || name === '.' || name === '..';
}

/** Whether `directory` is `other` or one of its descendants. */
function isWithin(directory: Inode, other: Inode): boolean {
  for (let ancestor: Inode | null = directory; ancestor !== null; ancestor = ancestor.parent)
    if (ancestor === other) return true;
  return false;
}

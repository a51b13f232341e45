import { constants } from 'node:fs';
import { FileError } from '../../files/file-error.ts';
import { CHARACTER_DEVICE, type Inode, isDirectory, namesIn, pathOf, TYPE_MASK } from '../../files/inode.ts';
import { find, lookup } from '../../files/lookup.ts';
import { link, mkdir, readdir, readlink, rename, rmdir, symlink, unlink } from '../../files/names.ts';
import { internals } from '../../realm/internals.ts';
import { type FileCalls, fileCall } from './call.ts';
import { step } from './errors.ts';
import { bytesOfPath } from './names-as-text.ts';
import { encoded, type PathArgument, type ProcessFiles, textOf } from './process-files.ts';

const { O_CREAT, O_EXCL, O_RDWR } = constants;

/** Returns the file system calls that create, list, rename and remove directory entries. */
export function nameCalls(files: ProcessFiles): FileCalls {
  const { owner } = files;
  const absolute = files.absolute.bind(files);
  const makeDirectory = (path: PathArgument, mode: number) =>
    mkdir(files.disk, absolute(path), mode & ~files.umask);
  return {
    rename: fileCall('rename', 2, 'paths', (from, to) => rename(files.disk, absolute(from), absolute(to))),
    unlink: fileCall('unlink', 1, 'path', (path) => unlink(files.disk, absolute(path))),
    rmdir: fileCall('rmdir', 1, 'path', (path) => rmdir(files.disk, absolute(path))),
    link: fileCall('link', 2, 'paths', (from, to) => link(files.disk, absolute(from), absolute(to))),
    symlink: fileCall('symlink', 3, 'paths', (target, path) =>
      symlink(files.disk, textOf(target), absolute(path)),
    ),
    readlink: fileCall('readlink', 2, 'path', (path, encoding) =>
      encoded(owner, readlink(files.disk, absolute(path)), encoding),
    ),
    realpath: fileCall('realpath', 2, 'path', (path, encoding) =>
      encoded(owner, realpath(files.disk.root, absolute(path)), encoding),
    ),
    mkdir: fileCall('mkdir', 3, 'path', (path, mode, recursive) =>
      recursive
        ? mkdirRecursive(files, textOf(path), (directory) => makeDirectory(directory, mode))
        : makeDirectory(path, mode),
    ),
    mkdtemp: fileCall('mkdtemp', 2, 'path', (prefix, encoding) => {
      const path = createWithUniqueName(files, 'mkdtemp', textOf(prefix), (path) =>
        mkdir(files.disk, absolute(path), 0o700),
      );
      return encoded(owner, path, encoding);
    }),
    mkstemp: fileCall('mkstemp', 2, 'path', (prefix, encoding) => {
      let fd = 0;
      const path = createWithUniqueName(files, 'mkstemp', textOf(prefix), (path) => {
        fd = files.open(path, O_CREAT | O_EXCL | O_RDWR, 0o600);
      });
      return inRealm(files, [encoded(owner, path, encoding), fd]);
    }),
    readdirRecursive: fileCall('scandir', 3, 'path', (path, encoding, withTypes) =>
      readTree(files, absolute(path), encoding, withTypes),
    ),
    readdir: fileCall('scandir', 3, 'path', (path, encoding, withTypes) => {
      const entries = sorted(readdir(files.disk, absolute(path)));
      const names = inRealm(
        files,
        entries.map(([name]) => encoded(owner, name, encoding)),
      );
      const types = entries.map(([, inode]) => direntType(inode));
      return withTypes ? inRealm(files, [names, inRealm(files, types)]) : names;
    }),
  };
}

/**
 * Lists a directory tree breadth-first. Without `withTypes`, returns relative paths. With it, returns four arrays:
 * names, types, the number of entries per directory, and the directories' relative paths.
 */
function readTree(files: ProcessFiles, path: string, encoding: string, withTypes: boolean): unknown {
  const { disk, owner } = files;
  const directories = [''];
  const paths: string[] = [];
  const names: string[] = [];
  const types: number[] = [];
  const counts: number[] = [];
  for (const directory of directories) {
    if (directory !== '') files.nextCall();
    const entries = sorted(readdir(disk, `${path}/${directory}`));
    counts.push(entries.length);
    for (const [name, inode] of entries) {
      const relative = directory === '' ? name : `${directory}/${name}`;
      paths.push(relative);
      names.push(name);
      types.push(direntType(inode));
      if (isDirectory(inode)) directories.push(relative);
    }
  }
  const encodeAll = (strings: string[]) =>
    inRealm(
      files,
      strings.map((text) => encoded(owner, text, encoding)),
    );
  if (!withTypes) return encodeAll(paths);
  return inRealm(files, [
    encodeAll(names),
    Uint8Array.from(types),
    Uint32Array.from(counts),
    encodeAll(directories),
  ]);
}

/** Returns the canonical path, without symbolic links, `.` or `..`. */
function realpath(root: Inode, path: string): string {
  const { directory, name, inode } = lookup(root, path, 'follow');
  if (inode === null) throw new FileError('ENOENT');
  if (isDirectory(inode)) return pathOf(inode);
  return `${pathOf(directory).replace(/\/$/, '')}/${name}`;
}

/** Creates a directory and its missing ancestors. Returns the first directory created. */
function mkdirRecursive(
  files: ProcessFiles,
  path: string,
  create: (path: string) => void,
): string | undefined {
  const todo = [path];
  const { disk, absolute } = files;
  let first: string | undefined;
  for (let next = todo.pop(); next !== undefined; next = todo.pop()) {
    try {
      create(next);
      first ??= next;
      if (todo.length > 0) files.nextCall();
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      const parent = /^(.*[^/])\/+[^/]+\/*$/.exec(next)?.[1];
      if (error.code === 'ENOENT' && parent !== undefined) todo.push(next, parent);
      else if (error.code !== 'EEXIST') throw error;
      else if (!isDirectory(find(disk.root, absolute(next))))
        throw new FileError(todo.length > 0 ? 'ENOTDIR' : 'EEXIST');
    }
  }
  return first;
}

const LETTERS = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789';

/** Creates a file or directory whose name is `prefix` plus six random characters, and returns its path. */
function createWithUniqueName(
  { owner }: ProcessFiles,
  syscall: string,
  prefix: string,
  create: (path: string) => void,
): string {
  return step({ syscall, path: `${prefix}XXXXXX` }, () => {
    for (;;) {
      const letters = Array.from({ length: 6 }, () => LETTERS[owner.random.int(LETTERS.length)]);
      const path = prefix + letters.join('');
      try {
        create(path);
        return path;
      } catch (error) {
        if (!(error instanceof FileError && error.code === 'EEXIST')) throw error;
      }
    }
  });
}

/** Sorts entries by the bytes of their names, as libuv does. */
export function sorted(
  entries: readonly (readonly [name: string, inode: Inode])[],
): (readonly [name: string, inode: Inode])[] {
  return [...entries].sort(([a], [b]) => Buffer.compare(bytesOfPath(a), bytesOfPath(b)));
}

/** Returns libuv's `UV_DIRENT_*` type of an inode. */
export function direntType(inode: Inode): number {
  const { fs } = internals().binding('constants');
  if (isDirectory(inode)) return fs.UV_DIRENT_DIR;
  if (inode.target !== null) return fs.UV_DIRENT_LINK;
  return (inode.mode & TYPE_MASK) === CHARACTER_DEVICE ? fs.UV_DIRENT_CHAR : fs.UV_DIRENT_FILE;
}

/** Copies items into an array of the program's realm. */
export function inRealm({ owner }: ProcessFiles, items: readonly unknown[]): unknown {
  return owner.realm.global.Array.from(items);
}

/** Removes a file or a directory tree. Does nothing if the path does not exist. */
export function removeAll(files: ProcessFiles, path: string): void {
  const { inode } = lookup(files.disk.root, path, 'keep');
  if (inode === null) return;
  if (!isDirectory(inode)) {
    unlink(files.disk, path);
    return;
  }
  for (const name of [...namesIn(inode).keys()]) {
    removeAll(files, `${path}/${name}`);
    files.nextCall();
  }
  rmdir(files.disk, path);
}

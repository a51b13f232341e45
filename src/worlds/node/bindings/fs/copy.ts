import { dirname, join, resolve } from 'node:path';
import { setTimes } from '../../files/attributes.ts';
import { type Inode, isDirectory, namesIn } from '../../files/inode.ts';
import { find, type LastLink, lookup } from '../../files/lookup.ts';
import { mkdir, readlink, symlink, unlink } from '../../files/names.ts';
import type { Untyped } from '../../realm/internals.ts';
import { copyFile } from './contents.ts';
import { step } from './errors.ts';
import { type PathArgument, type ProcessFiles, textOf } from './process-files.ts';

/** Options of `fs.cp`. */
export interface CopyOptions {
  readonly force: boolean;
  readonly dereference: boolean;
  readonly errorOnExist: boolean;
  readonly verbatimSymlinks: boolean;
  readonly preserveTimestamps: boolean;
  readonly mode?: number;
}

/** Creates an error of `fs.cpSync` as Node's C++ does, with a `code` and no other fields. */
function copyError({ owner }: ProcessFiles, code: string, message: string): Error {
  return Object.assign(new owner.realm.global.Error(message), { code });
}

/** Validates a copy and creates the target's parent directory. */
export function checkCopy(
  files: ProcessFiles,
  from: PathArgument,
  to: PathArgument,
  dereference: boolean,
  recursive: boolean,
): void {
  const { disk } = files;
  const [source, target] = [textOf(from), textOf(to)];
  const link = dereference ? 'follow' : 'keep';
  const names = { syscall: dereference ? 'stat' : 'lstat', path: source };
  const inode = step(names, () => find(disk.root, files.absolute(source), link));
  const existingTarget = existing(files, target, link);
  const refuse = (code: string, message: string): never => {
    throw copyError(files, `ERR_FS_${code}`, message);
  };
  const isFolder = isDirectory(inode);
  if (existingTarget !== null) {
    if (existing(files, target) === find(disk.root, files.absolute(source)))
      refuse('CP_EINVAL', `src and dest cannot be the same ${target}`);
    if (isFolder && !isDirectory(existingTarget))
      refuse('CP_DIR_TO_NON_DIR', `Cannot overwrite non-directory ${target} with directory ${source}`);
    if (!isFolder && isDirectory(existingTarget))
      refuse('CP_NON_DIR_TO_DIR', `Cannot overwrite directory ${target} with non-directory ${source}`);
  }
  const shown = source.endsWith('/') ? source : `${source}/`;
  if (isFolder && isBelow(files, target, inode))
    refuse('CP_EINVAL', `Cannot copy ${shown} to a subdirectory of self ${target}`);
  if (isFolder && !recursive)
    refuse('EISDIR', `Recursive option not enabled, cannot copy a directory: ${shown}`);
  makeFolders(files, dirname(files.absolute(target)));
}

/** Copies the contents of a directory into another, which is created if needed. */
export function copyFolder(
  files: ProcessFiles,
  from: PathArgument,
  to: PathArgument,
  options: CopyOptions,
): void {
  const { disk } = files;
  const [source, target] = [files.absolute(from), files.absolute(to)];
  const folder = find(disk.root, source);
  makeFolders(files, target);
  for (const name of [...namesIn(folder).keys()]) {
    files.nextCall();
    copyEntry(files, join(source, name), join(target, name), options);
  }
  if (options.preserveTimestamps) setTimes(disk, find(disk.root, target), folder.accessed, folder.modified);
}

function copyEntry(files: ProcessFiles, from: string, to: string, options: CopyOptions): void {
  const { disk } = files;
  const inode = find(disk.root, from, options.dereference ? 'follow' : 'keep');
  if (isDirectory(inode)) {
    copyFolder(files, from, to, options);
    return;
  }
  const { inode: existingTarget } = lookup(disk.root, to, 'keep');
  if (inode.target !== null) {
    if (existingTarget !== null) unlink(disk, to);
    const target = readlink(disk, from);
    symlink(disk, options.verbatimSymlinks ? target : resolve(dirname(from), target), to);
    return;
  }
  if (existingTarget !== null && !options.force) {
    if (!options.errorOnExist) return;
    throw copyError(
      files,
      'ERR_FS_CP_EEXIST',
      `[ERR_FS_CP_EEXIST]: Target already exists: cp returned EEXIST (${to} already exists) ${to}`,
    );
  }
  overwrite(files, from, to, options.mode ?? 0, options.preserveTimestamps);
}

/** Copies a file, replacing any existing target. */
export function overwrite(
  files: ProcessFiles,
  from: PathArgument,
  to: PathArgument,
  mode: number,
  preserveTimestamps: boolean,
): void {
  const { disk } = files;
  if (lookup(disk.root, files.absolute(to), 'keep').inode !== null) {
    unlink(disk, files.absolute(to));
    files.nextCall();
  }
  step({ syscall: 'copyfile', path: textOf(from), dest: textOf(to) }, () => copyFile(files, from, to, mode));
  if (!preserveTimestamps) return;
  files.nextCall();
  const { accessed, modified } = find(disk.root, files.absolute(from));
  setTimes(disk, find(disk.root, files.absolute(to)), accessed, modified);
}

function makeFolders(files: ProcessFiles, path: string): void {
  if (existing(files, path) !== null) return;
  makeFolders(files, dirname(path));
  mkdir(files.disk, path, 0o777 & ~files.umask);
}

function existing(files: ProcessFiles, path: string, lastLink: LastLink = 'follow'): Inode | null {
  try {
    return find(files.disk.root, files.absolute(path), lastLink);
  } catch {
    return null;
  }
}

/** Whether a path, which need not exist yet, is inside a directory. */
function isBelow(files: ProcessFiles, path: string, folder: Inode): boolean {
  let ancestor = files.absolute(path);
  while (existing(files, ancestor) === null) ancestor = dirname(ancestor);
  for (let at: Untyped = existing(files, ancestor); at !== null; at = at.parent)
    if (at === folder) return true;
  return false;
}

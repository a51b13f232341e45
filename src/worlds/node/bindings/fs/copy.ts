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
  const existingTarget = findOrNull(files, target, link);
  const fail = (code: string, message: string): never => {
    throw copyError(files, `ERR_FS_${code}`, message);
  };
  const isSourceDirectory = isDirectory(inode);
  if (existingTarget !== null) {
    if (findOrNull(files, target) === find(disk.root, files.absolute(source)))
      fail('CP_EINVAL', `src and dest cannot be the same ${target}`);
    if (isSourceDirectory && !isDirectory(existingTarget))
      fail('CP_DIR_TO_NON_DIR', `Cannot overwrite non-directory ${target} with directory ${source}`);
    if (!isSourceDirectory && isDirectory(existingTarget))
      fail('CP_NON_DIR_TO_DIR', `Cannot overwrite directory ${target} with non-directory ${source}`);
  }
  const sourceWithSlash = source.endsWith('/') ? source : `${source}/`;
  if (isSourceDirectory && isInside(files, target, inode))
    fail('CP_EINVAL', `Cannot copy ${sourceWithSlash} to a subdirectory of self ${target}`);
  if (isSourceDirectory && !recursive)
    fail('EISDIR', `Recursive option not enabled, cannot copy a directory: ${sourceWithSlash}`);
  makeDirectories(files, dirname(files.absolute(target)));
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
  const directory = find(disk.root, source);
  makeDirectories(files, target);
  for (const name of [...namesIn(directory).keys()]) {
    files.nextCall();
    copyEntry(files, join(source, name), join(target, name), options);
  }
  if (options.preserveTimestamps)
    setTimes(disk, find(disk.root, target), directory.accessed, directory.modified);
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

function makeDirectories(files: ProcessFiles, path: string): void {
  if (findOrNull(files, path) !== null) return;
  makeDirectories(files, dirname(path));
  mkdir(files.disk, path, 0o777 & ~files.umask);
}

function findOrNull(files: ProcessFiles, path: string, lastLink: LastLink = 'follow'): Inode | null {
  try {
    return find(files.disk.root, files.absolute(path), lastLink);
  } catch {
    return null;
  }
}

/** Whether a path, which need not exist yet, is inside a directory. */
function isInside(files: ProcessFiles, path: string, directory: Inode): boolean {
  let ancestor = files.absolute(path);
  while (findOrNull(files, ancestor) === null) ancestor = dirname(ancestor);
  for (let inode: Untyped = findOrNull(files, ancestor); inode !== null; inode = inode.parent)
    if (inode === directory) return true;
  return false;
}

import { constants } from 'node:fs';
import { posix } from 'node:path';
import type { FileEvent } from '../../../../core/protocols/disk.ts';
import { isNeverData } from '../../../../core/protocols/files/data-files.ts';
import { diskViewOf } from '../../files/disk-view.ts';
import { FileError } from '../../files/file-error.ts';
import { pathOf, REGULAR, TYPE_MASK } from '../../files/inode.ts';
import { type LastLink, lookup } from '../../files/lookup.ts';
import { type PathArgument, type ProcessFiles, textOf } from './process-files.ts';

/** A file event without the means to disturb it. */
export type Operation = Omit<FileEvent, 'hold' | 'fail'>;

const KINDS: Readonly<Record<string, FileEvent['kind']>> = {
  access: 'stat',
  stat: 'stat',
  lstat: 'stat',
  read: 'read',
  scandir: 'list',
  opendir: 'list',
  mkdir: 'create',
  link: 'create',
  symlink: 'create',
  mkdtemp: 'created',
  write: 'write',
  ftruncate: 'write',
  fsync: 'sync',
  fdatasync: 'sync',
  unlink: 'remove',
  rmdir: 'remove',
  rm: 'remove',
  rename: 'rename',
  copyfile: 'copy',
  cp: 'copy',
};

/** The calls whose second argument is the path that they change. */
const TWO_PATHS = /^(rename|copyfile|cp|(sym)?link)$/;

/** The calls that act on a directory entry, even if it is a symbolic link. */
const ON_ENTRY = /^(rename|rm|rmdir|mkdir|(sym|un)?link)$/;

/** Describes a call of the `fs` binding. Returns undefined if it does not touch a file by name, and does not change one. */
export function operationOf(
  files: ProcessFiles,
  name: string,
  args: readonly unknown[],
): Operation | undefined {
  const flags = name === 'open' ? Number(args[1]) : 0;
  const kind = name === 'open' ? kindOfOpen(flags) : KINDS[name];
  if (kind === undefined) return undefined;
  const target = args[TWO_PATHS.test(name) ? 1 : 0];
  const isRead = kind === 'stat' || kind === 'read' || kind === 'list';
  if (isRead && (!isPath(target) || isNeverData(files.absolute(target)))) return undefined;
  const lastLink = ON_ENTRY.test(name) ? 'name' : 'follow';
  const path = isPath(target) ? resolved(files, target, lastLink) : pathOfDescriptor(files, target);
  const from =
    kind === 'rename' || kind === 'copy' ? resolved(files, args[0] as PathArgument, lastLink) : undefined;
  const isWriteOnly = (flags & (constants.O_WRONLY | constants.O_TRUNC)) !== 0;
  return path === undefined
    ? undefined
    : { kind, name, path, from, isWriteOnly, disk: diskViewOf(files.disk) };
}

function kindOfOpen(flags: number): FileEvent['kind'] {
  const { O_CREAT, O_TRUNC, O_WRONLY, O_RDWR } = constants;
  return (flags & (O_CREAT | O_TRUNC)) !== 0
    ? 'create'
    : (flags & (O_WRONLY | O_RDWR)) !== 0
      ? 'open'
      : 'read';
}

function isPath(target: unknown): target is PathArgument {
  return typeof target === 'string' || ArrayBuffer.isView(target);
}

function resolved(files: ProcessFiles, target: PathArgument, lastLink: LastLink): string {
  const path = files.absolute(textOf(target));
  try {
    const { directory, name } = lookup(files.disk.root, path, lastLink);
    return name === '/' ? name : posix.join(pathOf(directory), name);
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    return posix.resolve('/', files.disk.paths.redirect(path));
  }
}

/** Undefined unless the descriptor refers to a regular file that still has a name. */
function pathOfDescriptor(files: ProcessFiles, fd: unknown): string | undefined {
  try {
    const { inode } = files.file(fd as number);
    return (inode.mode & TYPE_MASK) === REGULAR && inode.links > 0 ? pathOf(inode) : undefined;
  } catch {
    // The call itself reports the bad descriptor.
    return undefined;
  }
}

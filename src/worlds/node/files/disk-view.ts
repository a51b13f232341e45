import type { Disk } from '../../../core/protocols/disk.ts';
import { FileError } from './file-error.ts';
import type { FileSystem } from './file-system.ts';
import { type Inode, isDirectory, namesIn } from './inode.ts';
import { fastLookup, lookup } from './lookup.ts';

const views = new WeakMap<FileSystem, Disk>();

/** Lets protocol modules read the files of simulated programs. */
export function diskViewOf(files: FileSystem): Disk {
  let view = views.get(files);
  if (view === undefined) views.set(files, (view = newView(files)));
  return view;
}

function newView({ root, renamedIn }: FileSystem): Disk {
  const inodeAt = (path: string): Inode | undefined => {
    const inode = fastLookup(root, path);
    return (inode === undefined ? orUndefined(() => lookup(root, path, 'name').inode) : inode) ?? undefined;
  };
  return {
    entry(path) {
      const inode = inodeAt(path);
      if (inode === undefined) return undefined;
      const { data, target, parent, name } = inode;
      const isNew = parent !== null && renamedIn.get(parent)?.has(name) === true;
      return {
        type: isDirectory(inode) ? 'directory' : data === null ? 'other' : 'file',
        size: data?.size ?? 0,
        target: target ?? undefined,
        isChanged: isNew || data?.isOwn === true || renamedIn.has(inode),
      };
    },
    read: (path, at, length) => Buffer.from(orUndefined(() => inodeAt(path)?.data?.copy(at, length)) ?? []),
    list(path) {
      const inode = inodeAt(path);
      return inode !== undefined && isDirectory(inode) ? [...namesIn(inode).keys()] : [];
    },
  };
}

function orUndefined<T>(action: () => T): T | undefined {
  try {
    return action();
  } catch (error) {
    if (error instanceof FileError) return undefined;
    throw error;
  }
}

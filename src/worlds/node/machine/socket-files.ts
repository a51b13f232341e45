import type { NetworkError } from '../../sim/sockets/errors.ts';
import type { SocketFiles } from '../../sim/sockets/unix-sockets.ts';
import { FileError } from '../files/file-error.ts';
import type { FileSystem } from '../files/file-system.ts';
import { SOCKET } from '../files/inode.ts';
import { find, lookup } from '../files/lookup.ts';
import { unlink } from '../files/names.ts';
import { requirePermission, WRITE } from '../files/permissions.ts';

/** Stores a machine's Unix sockets as files in its file system. */
export function socketFiles(files: FileSystem): SocketFiles {
  return {
    create: (path) =>
      attempt(() => {
        const { directory, name, inode } = lookup(files.root, path, 'name');
        if (inode !== null) return 'EADDRINUSE';
        const socket = files.newInode(SOCKET | 0o755);
        files.rename([{ directory, name, inode: socket }]);
        return socket;
      }),
    find: (path) =>
      attempt(() => {
        const inode = find(files.root, path);
        requirePermission(inode, WRITE);
        return inode;
      }),
    remove(path) {
      attempt(() => {
        unlink(files, path);
        return files.root;
      });
    },
    allow(path, permissions) {
      attempt(() => {
        const inode = find(files.root, path);
        files.setAttributes(inode, { mode: inode.mode | permissions });
        return inode;
      });
    },
  };
}

function attempt(act: () => object | NetworkError): object | NetworkError {
  try {
    return act();
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    return error.code === 'ENOENT' ? 'ENOENT' : 'EACCES';
  }
}

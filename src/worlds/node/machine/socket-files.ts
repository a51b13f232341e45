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
      orNetworkError(() => {
        const { directory, name, inode } = lookup(files.root, path, 'name');
        if (inode !== null) return 'EADDRINUSE';
        const socket = files.newInode(SOCKET | 0o755);
        files.rename([{ directory, name, inode: socket }]);
        return socket;
      }),
    find: (path) =>
      orNetworkError(() => {
        const inode = find(files.root, path);
        requirePermission(inode, WRITE);
        return inode;
      }),
    remove(path) {
      orNetworkError(() => {
        unlink(files, path);
        return files.root;
      });
    },
    allow(path, permissions) {
      orNetworkError(() => {
        const inode = find(files.root, path);
        files.setAttributes(inode, { mode: inode.mode | permissions });
        return inode;
      });
    },
  };
}

function orNetworkError(operation: () => object | NetworkError): object | NetworkError {
  try {
    return operation();
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    return error.code === 'ENOENT' ? 'ENOENT' : 'EACCES';
  }
}

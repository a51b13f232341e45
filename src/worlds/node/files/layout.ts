import type { FileSystem } from './file-system.ts';
import { CHARACTER_DEVICE } from './inode.ts';
import { find } from './lookup.ts';
import { mkdir } from './names.ts';

/** Creates and syncs the directories and devices that programs expect on a new machine. */
export function layOut(files: FileSystem): void {
  for (const [path, mode] of DIRECTORIES) mkdir(files, path, mode);
  const device = { read: () => 0, write() {} };
  const inode = files.newInode(CHARACTER_DEVICE | 0o666, { device });
  files.rename([{ directory: find(files.root, '/dev'), name: 'null', inode }]);
  files.syncAll();
}

const DIRECTORIES = [
  ['/tmp', 0o1777],
  ['/home', 0o755],
  ['/data', 0o755],
  ['/dev', 0o755],
] as const;

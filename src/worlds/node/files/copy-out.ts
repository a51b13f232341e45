import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { FileError } from './file-error.ts';
import type { FileSystem } from './file-system.ts';
import { type Inode, isDirectory, namesIn } from './inode.ts';
import { find } from './lookup.ts';

/** Copies a file or a directory of a simulated machine to the real disk, without its links. Does nothing if it is missing. */
export function copyOut(files: FileSystem, path: string, to: string): void {
  try {
    copy(find(files.root, path), to);
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
  }
}

function copy(inode: Inode, to: string): void {
  if (inode.data !== null) {
    const bytes = new Uint8Array(inode.data.size);
    inode.data.read(bytes, 0);
    writeFileSync(to, bytes);
  } else if (isDirectory(inode)) {
    mkdirSync(to);
    for (const [name, child] of namesIn(inode)) copy(child, join(to, name));
  }
}

import { constants } from 'node:fs';
import { dirname, join } from 'node:path';
import type { FileSystem } from './file-system.ts';
import { lookup } from './lookup.ts';
import { mkdir } from './names.ts';
import { open } from './open-file.ts';

const { O_CREAT, O_RDONLY, O_TRUNC, O_WRONLY } = constants;

/** Writes a file, and makes the folders above it, unless it has this content already. It isn't synced. */
export function placeFile(files: FileSystem, path: string, content: string): void {
  const bytes = Buffer.from(content);
  makeFolder(files, dirname(path));
  if (holds(files, path, bytes)) return;
  const mode = content.startsWith('#!') ? 0o755 : 0o644;
  open(files, path, O_CREAT | O_TRUNC | O_WRONLY, mode).writeFully(bytes, 0);
}

/** Makes a folder and those above it, if they are missing. */
export function makeFolder(files: FileSystem, path: string): void {
  let folder = '/';
  for (const name of path.split('/').filter(Boolean)) {
    folder = join(folder, name);
    if (!exists(files, folder)) mkdir(files, folder, 0o755);
  }
}

function holds(files: FileSystem, path: string, bytes: Buffer): boolean {
  if (!exists(files, path)) return false;
  const there = Buffer.alloc(bytes.length + 1);
  const length = open(files, path, O_RDONLY, 0).read(there, 0);
  return there.subarray(0, length).equals(bytes);
}

function exists(files: FileSystem, path: string): boolean {
  return lookup(files.root, path, 'follow').inode !== null;
}

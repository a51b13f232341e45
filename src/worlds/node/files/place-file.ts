import { constants } from 'node:fs';
import { dirname, join } from 'node:path';
import type { FileSystem } from './file-system.ts';
import { lookup } from './lookup.ts';
import { mkdir } from './names.ts';
import { open } from './open-file.ts';

const { O_CREAT, O_RDONLY, O_TRUNC, O_WRONLY } = constants;

/** Writes a file and creates its parent directories, unless it already has this content. Does not sync. */
export function placeFile(files: FileSystem, path: string, content: string): void {
  const bytes = Buffer.from(content);
  makeFolder(files, dirname(path));
  if (hasContent(files, path, bytes)) return;
  const mode = content.startsWith('#!') ? 0o755 : 0o644;
  open(files, path, O_CREAT | O_TRUNC | O_WRONLY, mode).writeFully(bytes, 0);
}

/** Creates a directory and its missing ancestors. */
export function makeFolder(files: FileSystem, path: string): void {
  let folder = '/';
  for (const name of path.split('/').filter(Boolean)) {
    folder = join(folder, name);
    if (!exists(files, folder)) mkdir(files, folder, 0o755);
  }
}

function hasContent(files: FileSystem, path: string, bytes: Buffer): boolean {
  if (!exists(files, path)) return false;
  const existing = Buffer.alloc(bytes.length + 1);
  const length = open(files, path, O_RDONLY, 0).read(existing, 0);
  return existing.subarray(0, length).equals(bytes);
}

function exists(files: FileSystem, path: string): boolean {
  return lookup(files.root, path, 'follow').inode !== null;
}

import { copyFile, mkdir, readdir, readlink, symlink } from 'node:fs/promises';
import { join } from 'node:path';

/** This directory is large and programs do not modify it, so it is shared instead of copied. */
const SHARED_DIRECTORY = 'node_modules';

/** Tool directories that programs do not need. */
const EXCLUDED = ['.git', '.momus'];

/**
 * Copies a project to a host's disk, where programs can safely write. Returns the relative paths of the shared
 * directories, which the caller must mount into the copy.
 */
export async function copyProject(from: string, to: string): Promise<string[]> {
  const shared: string[] = [];
  await copyFolder(from, to, '', shared);
  return shared;
}

async function copyFolder(from: string, to: string, subpath: string, shared: string[]): Promise<void> {
  await mkdir(join(to, subpath), { recursive: true });
  for (const entry of await readdir(join(from, subpath), { withFileTypes: true })) {
    const path = join(subpath, entry.name);
    const [source, target] = [join(from, path), join(to, path)];
    if (EXCLUDED.includes(entry.name)) continue;
    if (entry.name === SHARED_DIRECTORY) {
      await mkdir(target);
      shared.push(path);
    } else if (entry.isDirectory()) await copyFolder(from, to, path, shared);
    else if (entry.isSymbolicLink()) await symlink(await readlink(source), target);
    else if (entry.isFile()) await copyFile(source, target);
  }
}

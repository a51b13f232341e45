import { copyFile, mkdir, readdir, readlink, symlink } from 'node:fs/promises';
import { join } from 'node:path';

/** The folder that no program changes and that is too big to be copied: programs see the real one. */
const SHARED = 'node_modules';

/** Folders of the tools around a project, which its programs don't need. */
const LEFT_OUT = ['.git', '.momus'];

/**
 * Copies a project to the disk of a host, where its programs can write without harm. Returns the folders that are not
 * copied, since programs are to see the real ones.
 */
export async function copyProject(from: string, to: string): Promise<string[]> {
  const shared: string[] = [];
  await copyFolder(from, to, '', shared);
  return shared;
}

async function copyFolder(from: string, to: string, below: string, shared: string[]): Promise<void> {
  await mkdir(join(to, below), { recursive: true });
  for (const entry of await readdir(join(from, below), { withFileTypes: true })) {
    const path = join(below, entry.name);
    const [source, target] = [join(from, path), join(to, path)];
    if (LEFT_OUT.includes(entry.name)) continue;
    if (entry.name === SHARED) {
      await mkdir(target);
      shared.push(path);
    } else if (entry.isDirectory()) await copyFolder(from, to, path, shared);
    else if (entry.isSymbolicLink()) await symlink(await readlink(source), target);
    else if (entry.isFile()) await copyFile(source, target);
  }
}

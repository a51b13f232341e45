import { chmodSync, mkdirSync, readdirSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { removeTree } from '../../core/runtime/remove.ts';
import { temporaryDirectory } from '../../core/runtime/temporary-directory.ts';
import { requireOriginalProcess } from './snapshot/copy.ts';

let root: string | null = null;
let runs = 0;

/** Creates a directory for the files of one run. It is cleaned up even if this process is killed. */
export function newRunFolder(): string {
  requireOriginalProcess();
  root ??= temporaryDirectory('momus-').path;
  // All names have the same length, since programs may see their paths.
  const folder = join(root, String(++runs).padStart(6, '0'));
  mkdirSync(folder);
  return folder;
}

/** Whether a real path is deleted with the runs of this process. */
export function isInRunFolder(path: string): boolean {
  return root !== null && path.startsWith(`${realpathSync(root)}/`);
}

export function removeRunFolder(folder: string): void {
  try {
    removeTree(folder);
  } catch {
    // A program may have created read-only directories. Make them writable and try again.
    makeWritable(folder);
    removeTree(folder);
  }
}

function makeWritable(folder: string): void {
  chmodSync(folder, 0o700);
  for (const entry of readdirSync(folder, { withFileTypes: true }))
    if (entry.isDirectory()) makeWritable(join(folder, entry.name));
}

/** Gives everything in a directory the permissions that it would have with umask 022. */
export function resetModes(folder: string): void {
  chmodSync(folder, 0o755);
  for (const entry of readdirSync(folder, { withFileTypes: true }))
    if (entry.isDirectory()) resetModes(join(folder, entry.name));
    else if (entry.isFile() && !entry.name.startsWith('.')) chmodSync(join(folder, entry.name), 0o644);
}

import { spawn } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, readdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { removeTree } from '../../core/runtime/remove.ts';

/** Removes a folder once this process is gone, however it ended: then the pipe that is its input closes. */
const CLEAN_UP = 'cat >/dev/null; sleep 0.1; chmod -R u+rwX "$0"; rm -rf "$0"';

let root: string | null = null;
let runs = 0;

/** A new folder for the files of one run. Nothing of it stays behind, even if this process is killed. */
export function newRunFolder(): string {
  root ??= newRoot();
  // All names have the same length, since programs may see their paths.
  const folder = join(root, String(++runs).padStart(6, '0'));
  mkdirSync(folder);
  return folder;
}

export function removeRunFolder(folder: string): void {
  try {
    removeTree(folder);
  } catch {
    // Programs have made folders that nobody may change.
    allowChanges(folder);
    removeTree(folder);
  }
}

function allowChanges(folder: string): void {
  chmodSync(folder, 0o700);
  for (const entry of readdirSync(folder, { withFileTypes: true }))
    if (entry.isDirectory()) allowChanges(join(folder, entry.name));
}

function newRoot(): string {
  const folder = mkdtempSync(join(tmpdir(), 'momus-'));
  const cleaner = spawn('/bin/sh', ['-c', CLEAN_UP, folder], {
    stdio: ['pipe', 'ignore', 'ignore'],
    detached: true,
  });
  // Windows has no such shell, and `momus check -` keeps its copy here too.
  cleaner.on('error', () => {}).unref();
  // An open pipe alone would keep this process alive.
  (cleaner.stdin as unknown as { unref(): void }).unref();
  return folder;
}

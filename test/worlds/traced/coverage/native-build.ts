import { execSync } from 'node:child_process';
import { cpSync, mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';

/** Runs a shell command in a copy of `native/` that lasts until the end of the test. Returns the directory. */
export function buildNative(command: string): string {
  const directory = realpathSync(mkdtempSync(join(tmpdir(), 'momus-native-')));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  cpSync(join(import.meta.dirname, 'native'), directory, { recursive: true });
  execSync(command, { cwd: directory, stdio: 'pipe' });
  return directory;
}

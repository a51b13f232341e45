import { existsSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, isAbsolute, join } from 'node:path';

/** Every POSIX system has these, and Momus uses them to start and clean up after processes. */
const BASICS = ['sh', 'sleep', 'chmod', 'rm'];

/** Returns a PATH with only Node.js and `BASICS`, so that a quick test that starts another program fails on every machine. */
export function pathWithOnlyNode(): string {
  // Symbolic links need a privilege on Windows, where Node.js has a directory of its own.
  if (process.platform === 'win32') return dirname(process.execPath);
  const directory = mkdtempSync(join(tmpdir(), 'only-node-'));
  process.once('exit', () => rmSync(directory, { recursive: true, force: true }));
  symlinkSync(process.execPath, join(directory, 'node'));
  const searched = [...(process.env.PATH ?? '').split(delimiter).filter(isAbsolute), '/bin'];
  for (const name of BASICS) {
    const program = searched.map((path) => join(path, name)).find(existsSync);
    if (program !== undefined) symlinkSync(program, join(directory, name));
  }
  return directory;
}

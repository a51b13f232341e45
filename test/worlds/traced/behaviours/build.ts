import { execFileSync, spawnSync } from 'node:child_process';
import { join } from 'node:path';

/** Whether this machine can build the programs of this folder. */
export const canBuild = spawnSync('gcc', ['--version']).status === 0;

/** Builds one of them, or of those that lie in another folder; gives its path. */
export function build(name: string, folder: string, from = import.meta.dirname): string {
  const program = join(folder, name);
  execFileSync('gcc', ['-w', '-O1', '-o', program, join(from, `${name}.c`), '-lpthread']);
  return program;
}

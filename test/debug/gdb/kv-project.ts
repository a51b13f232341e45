import { execFileSync } from 'node:child_process';
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { momus } from '../../cli/momus.ts';
import { GCC, GDB, TRACING } from '../../suite/requirements.ts';

export const CAN_DEBUG = process.arch === 'x64' && [TRACING, GCC, GDB].every((one) => one.isMet());

/** Builds the C server in a directory, and stores the failing runs `kv-1` (corrupted writes) and `kv-2` (a crash). Returns the flag for that store. */
export async function storeRuns(folder: string, ...flags: readonly string[]): Promise<string> {
  for (const file of ['kv.c', 'kv.mjs']) copyFileSync(join(import.meta.dirname, file), join(folder, file));
  execFileSync('gcc', ['-g', '-pthread', '-o', 'kv', 'kv.c'], { cwd: folder });
  const store = `--store=${join(folder, '.momus')}`;
  const test = [
    'test',
    join(folder, 'kv.mjs'),
    '--world=virtual',
    '--time-limit=1s',
    '--nemesis=none',
    store,
  ];
  await momus(...test, '--seed=1', ...flags);
  await momus(...test, '--seed=2', '--param=bug=crash');
  return store;
}

/** The arguments with which gdb runs these commands and exits. */
export function batch(...commands: readonly string[]): string[] {
  return ['-nx', '-batch', ...commands.flatMap((command) => ['-ex', command])];
}

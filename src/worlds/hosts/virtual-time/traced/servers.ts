import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { placeSetupDirectory, type SetupTarget } from '../../../traced/setup-directory.ts';
import type { ServerDirectories, ServerRecipe } from '../../installed-programs/servers.ts';

const DIRECTORIES: ServerDirectories = { data: '/node/data', home: '/node/home', sockets: '/tmp' };

/** Arguments that let a server start with fewer system calls, without any effect that clients can see. */
export const FAST_START: Readonly<Record<string, readonly string[]>> = {
  postgres: [
    // PostgreSQL probes the limit of open files by opening them one by one.
    ...['-c', 'max_files_per_process=100'],
    // `posix` is PostgreSQL's default. With `mmap`, the server would first write every page of shared memory.
    ...['-c', 'dynamic_shared_memory_type=posix'],
  ],
};

/** Puts a server's files on a host, and returns the server's own arguments. */
export function installServer(
  recipe: ServerRecipe,
  binary: string,
  env: Readonly<Record<string, string>>,
  machine: SetupTarget,
): readonly string[] {
  const { files } = machine;
  for (const [name, text] of Object.entries(recipe.files ?? {}))
    writeFileSync(files.real(join(DIRECTORIES.home, name)), text);
  const setup = recipe.setup?.(binary, DIRECTORIES, env);
  if (setup !== undefined && !existsSync(files.real(setup.creates))) {
    const command = { path: '/bin/sh', args: setup.command, env: { PATH: '/usr/bin:/bin', LANG: 'C' } };
    placeSetupDirectory(setup.creates, command, machine, setup.uses);
  }
  return recipe.args(DIRECTORIES);
}

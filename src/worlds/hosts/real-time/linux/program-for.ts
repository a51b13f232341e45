import { existsSync, writeFileSync } from 'node:fs';
import { basename, delimiter, dirname, join } from 'node:path';
import { UsageError } from '../../../../core/errors/usage-error.ts';
import type { ProgramToStart } from '../../../../core/function-test/run/hosts.ts';
import type { NodeLocation } from '../../../../core/world/process-deployment.ts';
import type { HostProgram } from '../../../local/hosts/program.ts';
import { installInstructions } from '../../../local/programs/missing.ts';
import { requireReadablePrograms } from '../../../local/programs/readable.ts';
import { locateBinary } from '../../../local/programs/required.ts';
import { commandFor } from '../../installed-programs/command-for.ts';
import { type ServerRecipe, serverFor } from '../../installed-programs/servers.ts';
import type { StartedPrograms } from '../../installed-programs/started-programs.ts';
import { testSearchPath } from '../../installed-programs/test-path.ts';

/** `isCommand` is set for `host.run`. */
export type Requested = ProgramToStart & { readonly isCommand?: true };

/** Resolves the program for `start(...)`: a known server, a file next to the test, or any installed program. */
export function programFor(requested: Requested, started: StartedPrograms): HostProgram {
  try {
    return resolveProgram(requested, started);
  } catch (error) {
    if (error instanceof UsageError) started.cannotStart(error.message, requested.folder);
    throw error;
  }
}

function resolveProgram(requested: Requested, started: StartedPrograms): HostProgram {
  const { file, args, env, folder } = requested;
  const server = serverFor(requested, folder);
  if (server !== undefined) {
    started.addCommand(file, [], folder);
    return serverProgram(server, requested);
  }
  const found = commandFor(file, args, folder);
  if (typeof found === 'string') throw new UsageError(found);
  started.addCommand(file, found.command, folder);
  return {
    name: basename(file),
    env: { PATH: testSearchPath(folder).join(delimiter), ...env },
    project: { root: projectOf(folder), folder },
    command: () => found.command,
  };
}

function serverProgram(recipe: ServerRecipe, { file, args, env }: ProgramToStart): HostProgram {
  const { program, user, ready, files = {} } = recipe;
  const binary = locateBinary(program);
  if (binary === null) throw new UsageError(installInstructions([program]));
  if (user !== undefined) requireReadablePrograms([program], user);
  const directoriesOf = ({ data, home }: NodeLocation) => ({ data, home, sockets: home });
  return {
    name: file,
    user,
    ready,
    runsInData: true,
    command: (location) => [binary, ...recipe.args(directoriesOf(location)), ...args],
    async prepare(location, run) {
      for (const [name, text] of Object.entries(files)) writeFileSync(join(location.home, name), text);
      const setup = recipe.setup?.(binary, directoriesOf(location), env);
      if (setup !== undefined) await run(setup.command);
    },
  };
}

/** Returns the root of the package that contains a test, or else the test's own directory. */
function projectOf(folder: string): string {
  for (let ancestor = folder; ancestor !== dirname(ancestor); ancestor = dirname(ancestor))
    if (existsSync(join(ancestor, 'package.json'))) return ancestor;
  return folder;
}

import { delimiter } from 'node:path';
import { own } from '../../../../core/world/own.ts';
import { LINE_VARIABLES, MESSAGES_FILE_VARIABLE } from '../../../../core/world/program-lines.ts';
import { installInstructions } from '../../../local/programs/missing.ts';
import { locateBinary } from '../../../local/programs/required.ts';
import type { ProgramToRun } from '../../../node/process/program.ts';
import { portablePath } from '../../../traced/environment.ts';
import type { SetupTarget } from '../../../traced/setup-directory.ts';
import { SHARED_HOME, type TracedProgram } from '../../../traced/traced-host.ts';
import { commandFor } from '../../installed-programs/command-for.ts';
import { serverFor } from '../../installed-programs/servers.ts';
import { FAST_START, installServer } from './servers.ts';

/**
 * Resolves the program for `start(...)`: a known server, a file next to the test, or any installed program. If the program cannot be
 * found, returns an error message with advice. Reads the real disk, and installs a server's files on the host's disk.
 */
export function programFor(
  requested: ProgramToRun,
  machine: SetupTarget,
  path: readonly string[],
): TracedProgram | string {
  const { file, args, env, cwd } = requested;
  const { files } = machine;
  const fullEnv = {
    LANG: 'C.UTF-8',
    TZ: process.env.TZ ?? 'UTC',
    PYTHONDONTWRITEBYTECODE: '1',
    ...{
      PATH: files.host ? portablePath(path, files.host.view) : path.join(delimiter),
      HOME: SHARED_HOME,
      TMPDIR: '/tmp',
      [MESSAGES_FILE_VARIABLE]: '',
      ...env,
    },
  };
  const server = serverFor(requested, cwd);
  if (server !== undefined) {
    const binary = locateBinary(server.program);
    if (binary === null) return installInstructions([server.program]);
    const settings = own(FAST_START, file) ?? [];
    const serverArgs = [...installServer(server, binary, env, machine), ...settings, ...args];
    return {
      file,
      args,
      cwd: SHARED_HOME,
      env: fullEnv,
      command: [binary, ...serverArgs],
      ready: server.ready,
    };
  }
  const found = commandFor(file, args, cwd, path);
  if (typeof found === 'string') return found;
  return { args, cwd, env: { ...LINE_VARIABLES, ...fullEnv }, ...found };
}

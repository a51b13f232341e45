import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { PathView } from '../../core/runtime/path-view.ts';
import { LINE_VARIABLES } from '../../core/world/program-lines.ts';
import type { RandomStream } from '../../core/world/random.ts';
import { SYSTEM_FOLDERS } from '../servers/program-folders.ts';
import { SHELL_PROGRAMS } from './kernel/files/host-files.ts';
import { type Scheduling, seeksRaces } from './schedule/scheduling.ts';

/** The environment of every traced program. Python must not write bytecode files, because the next run would find them. */
export const ENVIRONMENT = { LANG: 'C.UTF-8', TZ: 'UTC', PYTHONDONTWRITEBYTECODE: '1' } as const;

/** The variables of every traced node of a spec test. The size of the environment affects a program's timing. */
export const NODE_ENVIRONMENT: Readonly<Record<string, string>> = { ...ENVIRONMENT, ...LINE_VARIABLES };

/**
 * The shares of the runs that set GOMAXPROCS to 2. That allows more interleavings, but takes twice as many ptrace stops. The usual share is
 * taken from the top of the range, because seed 1 draws a low number, and a server with `slowStart` boots under it for 16 runs.
 */
const PARALLEL_GO = { usual: 1 / 16, forRaces: 1 / 4 };

/** The environment of a traced server. `run` is the RNG of the whole simulation, so that all nodes make the same choice. */
export function serverEnvironmentOf(
  run: RandomStream,
  scheduling: Scheduling,
): Readonly<Record<string, string>> {
  if ((scheduling.cores ?? 1) > 1) return NODE_ENVIRONMENT;
  const draw = run.fork('cores').float();
  const isParallel = seeksRaces(scheduling) ? draw < PARALLEL_GO.forRaces : draw >= 1 - PARALLEL_GO.usual;
  return { ...NODE_ENVIRONMENT, GOMAXPROCS: isParallel ? '2' : '1' };
}

/** Returns a PATH that finds the same programs as `directories`, but whose text does not depend on the user's shell. */
export function portablePath(directories: readonly string[], view: PathView): string {
  // Keep the directories of Python virtual environments, because Python finds its environment through its directory on the PATH.
  const environments = directories.filter((directory) => existsSync(join(directory, '../pyvenv.cfg')));
  for (const directory of environments) view.addProgram(join(directory, 'python'));
  return [...environments.map((directory) => view.seen(directory)), SHELL_PROGRAMS, ...SYSTEM_FOLDERS].join(
    ':',
  );
}

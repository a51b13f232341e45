import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { PathView } from '../../core/runtime/path-view.ts';
import { LINE_VARIABLES } from '../../core/world/program-lines.ts';
import type { RandomStream } from '../../core/world/random.ts';
import type { Semantics } from '../../core/world/semantics.ts';
import { SYSTEM_FOLDERS } from '../servers/program-folders.ts';
import { SHELL_PROGRAMS } from './kernel/files/host-files.ts';

/** The environment of every traced program. Python must not write bytecode files, because the next run would find them. */
export const ENVIRONMENT = { LANG: 'C.UTF-8', TZ: 'UTC', PYTHONDONTWRITEBYTECODE: '1' } as const;

/** The variables of every traced node of a spec test. The size of the environment affects a program's timing. */
export function environmentOf({ omitsLineVariables }: Semantics): Readonly<Record<string, string>> {
  return omitsLineVariables ? ENVIRONMENT : { ...ENVIRONMENT, ...LINE_VARIABLES };
}

/** One run in this many sets GOMAXPROCS to 2. That allows more interleavings, but takes twice as many ptrace stops. */
const PARALLEL_GO_ODDS = 4;

/** The environment of a traced server. `run` is the RNG of the whole simulation, so that all nodes make the same choice. */
export function serverEnvironmentOf(
  semantics: Semantics,
  run: RandomStream,
  cores = 1,
): Readonly<Record<string, string>> {
  if (semantics.serialGo || cores > 1) return environmentOf(semantics);
  const maxProcs = run.fork('cores').int(PARALLEL_GO_ODDS) === 0 ? 2 : 1;
  return { ...environmentOf(semantics), GOMAXPROCS: String(maxProcs) };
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

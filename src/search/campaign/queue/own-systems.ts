import { existsSync, realpathSync } from 'node:fs';
import { isAbsolute, relative, resolve } from 'node:path';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { statUserPath } from '../../../core/runtime/stat-user-path.ts';
import type { TestSpec } from '../../../core/spec/test-spec.ts';
import { CURRENT, PREVIOUS } from '../../../core/world/versions.ts';
import type { WorldKind } from '../../../core/world/world.ts';
import { isPath } from '../../../run/user-files/user-module.ts';

/** Returns why a worker rejects the spec of a job, or undefined if it may run that spec. */
export type Refuse = (spec: TestSpec) => string | undefined;

/**
 * Permits built-in systems, and the modules and programs inside `folder` if that is given. Symbolic links and `..` are resolved first.
 * Jobs in real time need `allowsRealTime`, because a server's settings and requests can run any command, which only virtual time confines.
 * Throws a `UsageError` if `folder` is not a directory.
 */
export function onlySystemsIn(folder: string | undefined, allowsRealTime = false): Refuse {
  const root = folder === undefined ? undefined : realFolder(folder);
  const refuse = (path: string): string | undefined => {
    if (root === undefined)
      return `runs built-in systems only, not ${path}; start it with --systems and the directory that contains this file`;
    const file = resolve(path);
    if (!existsSync(file)) return `cannot find ${file}; copy it to the --systems directory of that worker`;
    const real = realpathSync(file);
    const inside = relative(root, real);
    if (/^\.\.($|[\\/])/.test(inside) || isAbsolute(inside))
      return `runs systems in ${root} only (--systems), and ${path} is ${real} there`;
    return undefined;
  };
  return (spec) =>
    !allowsRealTime && UNCONFINED_WORLDS.includes(spec.world)
      ? `runs no jobs in the ${spec.world} world, where a server's settings can run any command; start it with --real-time if you trust the queue`
      : codePathsIn(spec).map(refuse).find(Boolean);
}

/** The worlds in which servers can change real files and use the real network. */
const UNCONFINED_WORLDS: readonly WorldKind[] = ['linux', 'running'];

/** The parameters of built-in systems that name a program or an installation. */
const PROGRAM_PARAMETERS = ['bin', 'version', 'reference-version'];

/** The modules, programs and installations that a spec names. */
function codePathsIn(spec: TestSpec): string[] {
  const { system, workload, nemeses = [], checkers = [], systemParameters = {}, upgradeFrom, script } = spec;
  const modules = [system, workload, ...nemeses.map(({ name }) => name), ...checkers].filter(isPath);
  const programs = PROGRAM_PARAMETERS.map((name) => String(systemParameters[name] ?? '')).filter(
    (value) => !isPath(system) || isPath(value),
  );
  const versions = [
    ...nemeses.map(({ parameters }) => parameters.version),
    ...(script?.faults ?? []).map((fault) => ('version' in fault ? fault.version : undefined)),
  ].filter((version) => version !== CURRENT && version !== PREVIOUS);
  return [...modules, ...programs, upgradeFrom, ...versions].filter(Boolean).map(String);
}

function realFolder(folder: string): string {
  if (statUserPath(folder)?.isDirectory() !== true)
    throw new UsageError(
      `--systems: ${folder} is not a directory; name the directory that holds your systems`,
    );
  return realpathSync(folder);
}

import { LINE_VARIABLES } from '../../../core/world/program-lines.ts';
import type { ProgramToRun } from './program.ts';

/** Returns the fields of the global `process` that Node's C++ fills in. */
export function processFields(program: ProgramToRun, pid: number): object {
  const { file, args, env, flags, text, thread } = program;
  // A thread receives its file through its port, and `node -e` has no file.
  const main = thread === undefined && text === undefined ? [file] : [];
  const isTopLevel = program.parent === undefined && thread === undefined;
  return {
    version: process.version,
    versions: { ...process.versions },
    arch: ARCH,
    platform: 'linux',
    release: process.release,
    argv: [NODE, ...main, ...args],
    argv0: 'node',
    execArgv: [...(flags?.typed ?? [])],
    env: thread?.sharedEnv ?? { ...(isTopLevel && DEFAULT_ENV), ...env },
    pid,
    ppid: program.parent ?? 1,
    execPath: NODE,
    title: 'node',
    debugPort: 9229,
  };
}

/**
 * The architecture that programs see. For determinism it is x64 everywhere, except on arm64 Linux. There it is arm64, so
 * that packages find their native addons: the attempt to load an addon is what makes Momus run the program as a traced
 * process.
 */
export const ARCH = process.platform === 'linux' && process.arch === 'arm64' ? 'arm64' : 'x64';

/** The path of `node` on simulated machines. */
export const NODE = '/usr/bin/node';

/** The default PATH of simulated machines. */
export const PATH = '/usr/local/bin:/usr/bin:/bin';

const DEFAULT_ENV = {
  PATH,
  HOME: '/home',
  TMPDIR: '/tmp',
  LANG: 'C.UTF-8',
  TZ: 'UTC',
  ...LINE_VARIABLES,
};

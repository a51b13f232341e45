import { LINE_VARIABLES } from '../../../core/world/program-lines.ts';
import type { ProgramToRun } from './program.ts';

/** Fields of the global `process` that Node's C++ fills in. */
export function processFields(program: ProgramToRun, pid: number): object {
  const { file, args, env, flags, text, thread } = program;
  // A thread gets its file, and a text has none.
  const main = thread === undefined && text === undefined ? [file] : [];
  const isFirst = program.parent === undefined && thread === undefined;
  return {
    version: process.version,
    versions: { ...process.versions },
    arch: ARCH,
    platform: 'linux',
    release: process.release,
    argv: [NODE, ...main, ...args],
    argv0: 'node',
    execArgv: [...(flags?.typed ?? [])],
    env: thread?.sharedEnv ?? { ...(isFirst && ENVIRONMENT), ...env },
    pid,
    ppid: program.parent ?? 1,
    execPath: NODE,
    title: 'node',
    debugPort: 9229,
  };
}

/**
 * The processor that programs see: the same everywhere, so that runs are. But on arm64 Linux packages have to find their native addons by it: only a program that is refused one runs as a real
 * process instead.
 */
export const ARCH = process.platform === 'linux' && process.arch === 'arm64' ? 'arm64' : 'x64';

/** Path of `node` on simulated machines. */
export const NODE = '/usr/bin/node';

/** Folders of the commands of simulated machines. */
export const PATH = '/usr/local/bin:/usr/bin:/bin';

const ENVIRONMENT = {
  PATH,
  HOME: '/home',
  TMPDIR: '/tmp',
  LANG: 'C.UTF-8',
  TZ: 'UTC',
  ...LINE_VARIABLES,
};

import type { InputRequester } from '../../../core/world/program-input.ts';
import type { OpenFile } from '../files/open-file.ts';
import type { ProgramPaths } from '../files/program-paths.ts';
import type { SocketPairEnd } from '../machine/socket-pair.ts';
import type { ThreadToRun } from '../threads/thread-group.ts';
import type { NodeFlags, ProgramText } from './node-command.ts';

/** The command line and environment of a process to start. */
export interface ProgramToRun {
  /** Absolute path of its main file. */
  readonly file: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly cwd: string;
  /** The flags of `node` itself. Default: none. */
  readonly flags?: NodeFlags | undefined;
  /** Inline source to run instead of a file, as with `node -e`. */
  readonly text?: ProgramText | undefined;
  /** The parent's PID. Default: 1. */
  readonly parent?: number | undefined;
  /** The process group. Default: a new group. */
  readonly group?: number | undefined;
  /** Inherited files and pipes, keyed by descriptor. By default, the standard streams go to the machine's output. */
  readonly inherited?: ReadonlyMap<number, OpenFile | SocketPairEnd> | undefined;
  /** The source of a traced program's standard input. Default: no input. */
  readonly input?: InputRequester | undefined;
  /** Whether the test awaits the program's exit. A command is not restarted after a fault. */
  readonly isCommand?: boolean | undefined;
  /** Whether its TypeScript files keep their ES module syntax, even in a CommonJS project. Set for the processes that load tests and systems. */
  readonly keepsModules?: boolean | undefined;
  /** Set for a worker thread. */
  readonly thread?: ThreadToRun | undefined;
}

/** Replaces the real paths in a program's command line and environment with fixed paths. */
export function withVirtualPaths(program: ProgramToRun, paths: ProgramPaths): ProgramToRun {
  if (paths.view === null) return program;
  const { file, cwd, args, env, flags } = program;
  return { ...program, ...paths.seenIn({ args, env, flags }), file: paths.seen(file), cwd: paths.seen(cwd) };
}

/** Replaces the fixed paths in a command line with real paths, so that Momus can find the program's files. */
export function withRealPaths(program: ProgramToRun, paths: ProgramPaths): ProgramToRun {
  const args = program.args.map((argument) => paths.realArgument(argument));
  return { ...program, file: paths.real(program.file), args };
}

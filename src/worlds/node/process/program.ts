import type { AskForInput } from '../../../core/world/program-input.ts';
import type { OpenFile } from '../files/open-file.ts';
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
  /** The source of a traced program's standard input. Default: none. */
  readonly input?: AskForInput | undefined;
  /** Whether the test awaits the program's exit. A command is not restarted after a fault. */
  readonly isCommand?: boolean | undefined;
  /** Set for a worker thread. */
  readonly thread?: ThreadToRun | undefined;
}

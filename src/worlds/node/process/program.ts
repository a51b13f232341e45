import type { AskForInput } from '../../../core/world/program-input.ts';
import type { OpenFile } from '../files/open-file.ts';
import type { SocketPairEnd } from '../machine/socket-pair.ts';
import type { ThreadToRun } from '../threads/thread-group.ts';
import type { NodeFlags, ProgramText } from './node-command.ts';

/** Command line and surroundings of a process to be started. */
export interface ProgramToRun {
  /** Absolute path of its main file. */
  readonly file: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly cwd: string;
  /** Flags of `node` itself; default: none. */
  readonly flags?: NodeFlags | undefined;
  /** Text that it runs in place of a file, as by `node -e`. */
  readonly text?: ProgramText | undefined;
  /** Process that started it; default: 1. */
  readonly parent?: number | undefined;
  /** Process group that it belongs to; default: one of its own. */
  readonly group?: number | undefined;
  /** Files and pipes that it has open from the beginning, by their descriptors; default: the outputs of its machine. */
  readonly inherited?: ReadonlyMap<number, OpenFile | SocketPairEnd> | undefined;
  /** Where a traced program gets its standard input; default: there is none. */
  readonly input?: AskForInput | undefined;
  /** Somebody waits for its end, so no fault lets it begin anew. */
  readonly isCommand?: boolean | undefined;
  /** Set for a further thread of a process. */
  readonly thread?: ThreadToRun | undefined;
}

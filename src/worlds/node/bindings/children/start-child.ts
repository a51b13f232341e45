import { constants } from 'node:os';
import { outside } from '../../../../core/determinism/thread-state.ts';
import { commandOf } from '../../commands/command.ts';
import type { Child } from '../../machine/kernel.ts';
import { SocketPairEnd } from '../../machine/socket-pair.ts';
import { ModuleFiles } from '../../modules/module-files.ts';
import type { Untyped } from '../../realm/internals.ts';
import { errnoOf } from '../errno.ts';
import { orErrno } from '../fs/errors.ts';
import { filesOf } from '../fs/process-files.ts';
import type { Owner } from '../owner.ts';
import { refusal } from '../refused.ts';
import { openStdio, printTo, type Stdio } from './stdio.ts';

/** End of a child, as Node's library expects it. */
export interface ChildEnd {
  readonly code: number;
  /** Name of the signal that ended it; empty if it ended by itself. */
  readonly signal: string;
}

export interface ChildCallbacks {
  /** Gets this process's end of each pipe. */
  connect(end: SocketPairEnd, stdio: Stdio, fd: number): void;
  ended(end: ChildEnd): void;
}

/** Starts a program with the options of `ChildProcess.spawn`. Returns an error number if there is no such program or folder. */
export function startChild(
  owner: Owner,
  options: Untyped,
  { connect, ended }: ChildCallbacks,
): Child | number {
  const { kernel, program, pid } = owner;
  const cwd = folderFor(owner, options.cwd);
  if (typeof cwd === 'number') return cwd;
  const place = { cwd, env: environment(options.envPairs ?? []), installedIn: kernel.installedIn };
  const [, ...args] = [...options.args].map(String);
  const found = outside(() => commandOf(new ModuleFiles(kernel.files), String(options.file), args, place));
  if (typeof found !== 'string' && 'refused' in found)
    throw refusal(owner, `child_process: ${found.refused}`);
  const inherited = openStdio(owner, options.stdio ?? [], connect);
  if (found === 'ENOENT') {
    // Its pipes end at once.
    for (const end of inherited.values()) if (end instanceof SocketPairEnd) end.close();
    return errnoOf('ENOENT');
  }
  const group = options.detached ? undefined : (program.group ?? pid);
  return kernel.spawn(
    { ...found, parent: pid, group, inherited },
    {
      onOutput: (stream, text) => printTo(inherited.get(stream === 'stdout' ? 1 : 2), text),
      onListening: () => owner.listening(),
      onRefused: () => owner.refused(null),
      onExit({ code, signal, unsupported }) {
        if (unsupported !== undefined) owner.refusals.addOfChild(unsupported);
        // The kernel keeps one byte of the code.
        ended({ code: code & 255, signal: signal === undefined ? '' : nameOf(signal) });
      },
    },
  );
}

/** Working folder of a new process: the given one, or else that of the process which starts it. An error number if there is none. */
function folderFor(owner: Owner, given: unknown): string | number {
  return given == null ? owner.group.cwd : orErrno(() => filesOf(owner).folderAt(String(given)));
}

function environment(pairs: readonly string[]): Record<string, string> {
  return Object.fromEntries(
    pairs.map((pair) => [pair.slice(0, pair.indexOf('=')), pair.slice(pair.indexOf('=') + 1)]),
  );
}

function nameOf(signal: number): string {
  return Object.entries(constants.signals).find(([, number]) => number === signal)?.[0] ?? '';
}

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
import { unsupportedFeatureError } from '../unsupported.ts';
import { openStdio, printTo, type Stdio } from './stdio.ts';

/** A child's exit status, in the form that Node's library expects. */
export interface ChildEnd {
  readonly code: number;
  /** Name of the terminating signal; empty after a normal exit. */
  readonly signal: string;
}

export interface ChildCallbacks {
  /** Receives the parent's end of each pipe. */
  connect(end: SocketPairEnd, stdio: Stdio, fd: number): void;
  ended(end: ChildEnd): void;
}

/**
 * Starts a program with the options of `ChildProcess.spawn`. Returns an errno if the program or its working directory
 * does not exist.
 */
export function startChild(
  owner: Owner,
  options: Untyped,
  { connect, ended }: ChildCallbacks,
): Child | number {
  const { kernel, program, pid } = owner;
  const cwd = resolveCwd(owner, options.cwd);
  if (typeof cwd === 'number') return cwd;
  const context = {
    cwd,
    env: parseEnvPairs(options.envPairs ?? []),
    installedIn: kernel.installedIn,
    real: (path: string) => kernel.files.paths.real(path),
  };
  const [, ...args] = [...options.args].map(String);
  const command = outside(() =>
    commandOf(new ModuleFiles(kernel.files), String(options.file), args, context),
  );
  if (typeof command !== 'string' && 'refused' in command)
    throw unsupportedFeatureError(owner, `child_process: ${command.refused}`);
  const inherited = openStdio(owner, options.stdio ?? [], connect);
  if (command === 'ENOENT') {
    // Close the child's ends of the pipes, so that the parent sees EOF.
    for (const end of inherited.values()) if (end instanceof SocketPairEnd) end.close();
    return errnoOf('ENOENT');
  }
  const group = options.detached ? undefined : (program.group ?? pid);
  return kernel.spawn(
    { ...command, parent: pid, group, inherited },
    {
      onOutput: (stream, text) => printTo(inherited.get(stream === 'stdout' ? 1 : 2), text),
      onListening: () => owner.listening(),
      onRefused: () => owner.refused(null),
      onExit({ code, signal, unsupported }) {
        if (unsupported !== undefined) owner.refusals.addOfChild(unsupported);
        // An exit status has only 8 bits.
        ended({ code: code & 255, signal: signal === undefined ? '' : signalName(signal) });
      },
    },
  );
}

/** Resolves a child's working directory, which defaults to the parent's. Returns an errno if it does not exist. */
function resolveCwd(owner: Owner, cwd: unknown): string | number {
  return cwd == null ? owner.group.cwd : orErrno(() => filesOf(owner).folderAt(String(cwd)));
}

function parseEnvPairs(pairs: readonly string[]): Record<string, string> {
  return Object.fromEntries(
    pairs.map((pair) => [pair.slice(0, pair.indexOf('=')), pair.slice(pair.indexOf('=') + 1)]),
  );
}

function signalName(signal: number): string {
  return Object.entries(constants.signals).find(([, number]) => number === signal)?.[0] ?? '';
}

import { appendFileSync, readFileSync } from 'node:fs';
import { constants } from 'node:os';
import type { CommandEnd } from '../../../core/world/command-end.ts';
import { howItEnded, type UnexpectedExit, unexpectedExit } from '../../servers/unexpected-exit.ts';

/** Keeps apart what a command prints to its two outputs, for the test that waits for its end. */
export class CommandOutput {
  private readonly files: readonly [stdout: string, stderr: string];

  /** `path`: the beginning of the names of its files. */
  constructor(path: string) {
    this.files = [`${path}.stdout`, `${path}.stderr`];
  }

  /** The command line that has its outputs there. */
  of(command: readonly string[]): [string, ...string[]] {
    return ['sh', '-c', 'exec >"$1" 2>"$2"; shift 2; exec "$@"', 'sh', ...this.files, ...command];
  }

  /** Describes its end, and adds its outputs to a log. `host`: on which it ran; `exit`: null where a fault has ended it. */
  end(name: string, host: string, exit: UnexpectedExit | null, log: string): CommandEnd {
    const [stdout = '', stderr = ''] = this.files.map(textOf);
    appendFileSync(log, stdout + stderr);
    if (exit === null) return { error: `${name} was killed with ${host}`, exitCode: null, stdout, stderr };
    const { code, signal } = exit;
    const exitCode = code ?? 128 + (constants.signals[signal as NodeJS.Signals] ?? 0);
    const why = unexpectedExit(exit, stdout + stderr).error;
    const error = exitCode === 0 ? null : `${name} on ${host} ${howItEnded(exit)}: ${why}`;
    return { error, exitCode, stdout, stderr };
  }
}

function textOf(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    // It was ended before it began.
    return '';
  }
}

import { appendFileSync, readFileSync } from 'node:fs';
import { constants } from 'node:os';
import { KILLED_WITH } from '../../../../histories/recorded-texts.ts';
import type { CommandEnd } from '../../../core/world/command-end.ts';
import { exitText, type UnexpectedExit, unexpectedExit } from '../../servers/unexpected-exit.ts';

/** Captures a command's stdout and stderr separately, for the test that awaits the command. */
export class CommandOutput {
  private readonly files: readonly [stdout: string, stderr: string];

  /** `path` is the common prefix of the two output files. */
  constructor(path: string) {
    this.files = [`${path}.stdout`, `${path}.stderr`];
  }

  /** Wraps a command so that its output is redirected to the files. */
  of(command: readonly string[]): [string, ...string[]] {
    return ['sh', '-c', 'exec >"$1" 2>"$2"; shift 2; exec "$@"', 'sh', ...this.files, ...command];
  }

  /** Returns the command's result and appends its output to `log`. `exit` is null if a fault killed the command. */
  end(name: string, host: string, exit: UnexpectedExit | null, log: string): CommandEnd {
    const [stdout = '', stderr = ''] = this.files.map(readIfExists);
    appendFileSync(log, stdout + stderr);
    if (exit === null) return { error: `${name} ${KILLED_WITH} ${host}`, exitCode: null, stdout, stderr };
    const { code, signal } = exit;
    const exitCode = code ?? 128 + (constants.signals[signal as NodeJS.Signals] ?? 0);
    const why = unexpectedExit(exit, stdout + stderr).error;
    const error = exitCode === 0 ? null : `${name} on ${host} ${exitText(exit)}: ${why}`;
    return { error, exitCode, stdout, stderr };
  }
}

function readIfExists(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    // The command was killed before it created the file.
    return '';
  }
}

import { resolve } from 'node:path';
import { ClientProgramError } from '../../../core/world/client-program.ts';

export interface ProgramToLaunch {
  readonly command: readonly string[];
  readonly env: Readonly<Record<string, string>>;
}

export interface ProgramListener {
  onOutput(stream: 'stdout' | 'stderr', text: string): void;
  /** Called after the last output. The code of a signal is 128 plus its number. */
  onExit(code: number): void;
}

export interface LaunchedProgram {
  /** Writes to its standard input. */
  write(text: string): void;
  /** Kills it and its child processes. */
  kill(): void;
}

/** Starts a client program in one world. Throws a `ClientProgramError` if that is impossible. */
export type Launch = (program: ProgramToLaunch, listener: ProgramListener) => LaunchedProgram;

/** The name of the log file for the programs' standard error. */
export const LOG_NAME = 'program';

/** Returns the file of a program. A relative path starts at `directory`, and `find` returns null unless a file is executable. */
export function locateProgram(
  name: string,
  directory: string,
  find: (name: string) => string | null,
): string {
  const isPath = name.includes('/');
  const file = find(isPath ? resolve(directory, name) : name);
  if (file !== null) return file;
  throw new ClientProgramError(
    isPath
      ? `${resolve(directory, name)} does not exist, or is not executable`
      : `${name} is not on the PATH; for a file beside the module, write ./${name}`,
  );
}

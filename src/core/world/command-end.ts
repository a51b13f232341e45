/** The end of a command that a test has run on a host. */
export interface CommandEnd {
  /** Why it failed; null: it has ended with exit code 0. */
  readonly error: string | null;
  /** Null: a fault has ended it, or it has never begun. */
  readonly exitCode: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** Makes that of a command that can't be run. */
export function neverBegun(error: string): CommandEnd {
  return { error, exitCode: null, stdout: '', stderr: '' };
}

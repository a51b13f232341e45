/** The result of a command that a test ran on a host. */
export interface CommandEnd {
  /** Why the command failed, or null if it exited with code 0. */
  readonly error: string | null;
  /** Null if a fault killed the command, or if it never started. */
  readonly exitCode: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** Returns the result of a command that could not be started. */
export function failedToStart(error: string): CommandEnd {
  return { error, exitCode: null, stdout: '', stderr: '' };
}

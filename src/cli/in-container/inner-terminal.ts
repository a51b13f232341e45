import { withDriveLetters } from '../container/paths.ts';
import type { Terminal } from '../terminal/terminal.ts';

/**
 * Wraps the terminal inside the container, so that it prints commands and paths that work outside. `momus` is the
 * command that the user ran.
 */
export function innerTerminal(terminal: Terminal, momus: string): Terminal {
  return {
    ...terminal,
    momus,
    out: (text, as) => terminal.out(withDriveLetters(text), as),
    err: (text, as) => terminal.err(withDriveLetters(text), as),
  };
}

import { withDriveLetters } from '../container/paths.ts';
import type { Terminal } from '../terminal/terminal.ts';

/** The terminal inside the container, which prints commands and paths that work outside. `momus` is the outside command. */
export function innerTerminal(terminal: Terminal, momus: string): Terminal {
  return {
    ...terminal,
    momus,
    out: (text, as) => terminal.out(withDriveLetters(text), as),
    err: (text) => terminal.err(withDriveLetters(text)),
  };
}

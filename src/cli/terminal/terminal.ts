import { basename, relative } from 'node:path';
import { Chalk, type ChalkInstance, supportsColor, supportsColorStderr } from 'chalk';
import { quoted } from '../../core/spec/quoted.ts';
import { escapeForOutput, escapeKeepingColours, workflowCommand } from '../../report/escape.ts';

const MIN_WIDTH = 40;
const MAX_WIDTH = 100;

/** A command's output streams and their formatting. */
export interface Terminal {
  /** Prints a line of results to standard output. With `command`, it is a workflow command for the CI system. */
  out(text: string, as?: 'command'): void;
  /** Prints a line to standard error, for everything but results. With `progress`, the line appears only because time has passed. */
  err(text: string, as?: 'progress'): void;
  /** Colours for `out`. */
  readonly paint: ChalkInstance;
  /** Colours for `err`. */
  readonly paintErr: ChalkInstance;
  /** The width to wrap text to. */
  readonly width: number;
  /** The width of the terminal. Infinite if standard output is not a terminal, so that files get whole lines. */
  readonly columns: number;
  /** Whether standard error is an interactive terminal, so that a progress bar is useful. */
  readonly watched: boolean;
  /** The command that the user runs Momus with: `momus`, `npx momus`, `node dist/src/cli/main.js`. */
  readonly momus: string;
}

/**
 * Wraps a terminal so that control sequences in names, values and errors are displayed instead of interpreted. Line
 * breaks pass through, so values in sentences and tables must be escaped earlier.
 */
export function guarded(terminal: Terminal): Terminal {
  return {
    ...terminal,
    out: (text, as) =>
      terminal.out(as === 'command' ? workflowCommand(text) : escapeControls(text, terminal.paint)),
    err: (text, as) => terminal.err(escapeControls(text, terminal.paintErr), as),
  };
}

/** Escapes control sequences in text. Colour sequences are kept only if colours are on. */
function escapeControls(text: string, { level }: ChalkInstance): string {
  return level === 0 ? escapeForOutput(text) : escapeKeepingColours(text);
}

/** Creates the terminal of this process. Colours depend on NO_COLOR, FORCE_COLOR and whether the stream is a TTY. */
export function processTerminal(): Terminal {
  const { stdout, stderr } = process;
  for (const stream of [stdout, stderr]) {
    stream.on('error', (error: NodeJS.ErrnoException) => {
      // The reader has exited (`| head`) or the terminal was closed. Keep running, to end with the real exit code.
      if (error.code === 'EPIPE' || error.code === 'EIO') return;
      throw error;
    });
  }
  return {
    out: (text) => stdout.write(`${text}\n`),
    err: (text) => stderr.write(`${text}\n`),
    paint: new Chalk({ level: colours(supportsColor) }),
    paintErr: new Chalk({ level: colours(supportsColorStderr) }),
    width: Math.max(MIN_WIDTH, Math.min(MAX_WIDTH, stdout.columns ?? MAX_WIDTH)),
    columns: stdout.isTTY ? stdout.columns : Number.POSITIVE_INFINITY,
    watched: stderr.isTTY === true && process.env.CI === undefined,
    momus: calledAs(),
  };
}

function colours(support: typeof supportsColor): 0 | 1 | 2 | 3 {
  return process.env.NO_COLOR || support === false ? 0 : support.level;
}

function calledAs(): string {
  const script = process.argv[1] ?? 'momus';
  if (basename(script).startsWith('main.')) return `node ${quoted(relative(process.cwd(), script))}`;
  return process.env.npm_command === 'exec' ? 'npx momus' : 'momus';
}

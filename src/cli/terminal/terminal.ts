import { basename, relative } from 'node:path';
import { Chalk, type ChalkInstance, supportsColor, supportsColorStderr } from 'chalk';
import { quoted } from '../../core/spec/quoted.ts';
import { harmless, harmlessPainted, workflowCommand } from '../../report/harmless.ts';

const NARROWEST = 40;
const WIDEST = 100;

/** Where a command prints, and how. */
export interface Terminal {
  /** Prints text and a line end to standard output: what was asked for. `command`: a line that the CI system is to obey. */
  out(text: string, as?: 'command'): void;
  /** Prints text and a line end to standard error: everything else. */
  err(text: string): void;
  /** Colours for `out`. */
  readonly paint: ChalkInstance;
  /** Colours for `err`. */
  readonly paintErr: ChalkInstance;
  /** Columns to fill. */
  readonly width: number;
  /** Columns of the terminal; infinite where standard output is none, so that a file gets whole lines. */
  readonly columns: number;
  /** Whether somebody watches standard error, so that a progress bar makes sense. */
  readonly watched: boolean;
  /** How this user calls momus: `momus`, `npx momus`, `node dist/src/cli/main.js`. */
  readonly momus: string;
}

/**
 * A terminal that escapes all text printed to it: control sequences in a name, a value or an error are shown, and have no
 * effect. Parts of sentences and tables are escaped before, so that a line break in them spoils neither.
 */
export function guarded(terminal: Terminal): Terminal {
  return {
    ...terminal,
    out: (text, as) => terminal.out(as === 'command' ? workflowCommand(text) : shown(text, terminal.paint)),
    err: (text) => terminal.err(shown(text, terminal.paintErr)),
  };
}

/** Without colours of our own, every escape sequence comes from outside. */
function shown(text: string, { level }: ChalkInstance): string {
  return level === 0 ? harmless(text) : harmlessPainted(text);
}

/** The terminal of this process. Colours follow NO_COLOR, FORCE_COLOR and whether there is a terminal at all. */
export function processTerminal(): Terminal {
  const { stdout, stderr } = process;
  for (const stream of [stdout, stderr]) {
    stream.on('error', (error: NodeJS.ErrnoException) => {
      // A reader has seen enough (`momus test ... | head`), or the terminal was closed: what is under way still ends, and its exit code is true.
      if (error.code === 'EPIPE' || error.code === 'EIO') return;
      throw error;
    });
  }
  return {
    out: (text) => stdout.write(`${text}\n`),
    err: (text) => stderr.write(`${text}\n`),
    paint: new Chalk({ level: colours(supportsColor) }),
    paintErr: new Chalk({ level: colours(supportsColorStderr) }),
    width: Math.max(NARROWEST, Math.min(WIDEST, stdout.columns ?? WIDEST)),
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

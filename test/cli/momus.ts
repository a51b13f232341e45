import { Chalk } from 'chalk';
import { run } from '../../src/cli/program.ts';
import type { Terminal } from '../../src/cli/terminal/terminal.ts';

export interface Answer {
  readonly code: number;
  readonly out: string;
  /** Without progress lines, which depend on the speed of the machine. */
  readonly err: string;
}

/** Runs a command line in this process. Failures get no pages: to run each test again would take longer than the tests. */
export function momus(...argv: readonly string[]): Promise<Answer> {
  const [command = '', ...rest] = argv;
  // Before the rest, the end of which may be an option that lacks its value.
  return command === 'test' || command === 'campaign'
    ? momusWithPages(command, '--no-report', ...rest)
    : momusWithPages(...argv);
}

/** The same as a user has it. */
export function momusWithPages(...argv: readonly string[]): Promise<Answer> {
  return momusWatched(argv, undefined);
}

/** The same; `onError` watches, and hears each line of standard error at once. */
export async function momusWatched(
  argv: readonly string[],
  onError: ((line: string) => void) | undefined,
): Promise<Answer> {
  const out: string[] = [];
  const err: string[] = [];
  const plain = new Chalk({ level: 0 });
  const terminal: Terminal = {
    out: (text) => out.push(text),
    err(text, as) {
      if (as !== 'progress') err.push(text);
      onError?.(text);
    },
    paint: plain,
    paintErr: plain,
    columns: Number.POSITIVE_INFINITY,
    width: 100,
    watched: onError !== undefined,
    momus: 'momus',
  };
  const code = await run(argv, terminal);
  return { code, out: out.join('\n'), err: err.join('\n') };
}

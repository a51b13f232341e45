import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdtempSync, openSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Command } from '../../../../../core/function-test/test-file/running-options.ts';
import { removeTree } from '../../../../../core/runtime/remove.ts';
import { stretched } from '../../../../../core/watchdog/deadline.ts';

/** Time limit of a command, ms: pods take their time. */
const ENDS_WITHIN = 120_000;

/** Lines of a failed command's output that are shown. */
const LAST_LINES = 3;

/** Values of `{host}` and the like in a command. */
export type Names = Readonly<Record<'host' | 'address' | 'other' | 'otherAddress', string>>;

/** Runs a command of the user's. Rejects with its output if it fails. */
export async function execute(name: string, command: Command, names: Names): Promise<void> {
  if (typeof command === 'function') {
    await command(names.host, names.other);
    return;
  }
  const line = command.replace(/\{(\w+)\}/g, (whole, word: string) =>
    Object.hasOwn(names, word) ? names[word as keyof Names] : whole,
  );
  const { how, output } = await run(line);
  if (how !== null)
    throw new Error(`${name}: this command ${how}: ${line}${output === '' ? '' : `\n${output}`}`);
}

/**
 * Runs a command line until its shell ends. Programs that it leaves in the background go on, such as a server that it starts: so their output goes
 * to a file, which outlives this process, and Ctrl-C at the terminal doesn't reach them.
 */
async function run(line: string): Promise<{ readonly how: string | null; readonly output: string }> {
  const folder = mkdtempSync(join(tmpdir(), 'momus-command-'));
  const file = join(folder, 'output');
  const descriptor = openSync(file, 'w');
  try {
    const shell = spawn(line, { shell: true, stdio: ['ignore', descriptor, descriptor], detached: true });
    const timer = setTimeout(() => shell.kill('SIGKILL'), stretched(ENDS_WITHIN));
    const [code] = (await once(shell, 'exit').finally(() => clearTimeout(timer))) as [number | null];
    const printed = readFileSync(file, 'utf8').trim().split('\n').slice(-LAST_LINES).join('\n');
    if (code === 0) return { how: null, output: printed };
    return {
      how: code === null ? 'was ended, or took too long' : `ended with exit code ${code}`,
      output: printed,
    };
  } finally {
    closeSync(descriptor);
    removeTree(folder);
  }
}

/** Says whether a command cuts one host off from another one, and not from all. */
export function isAboutTwo(command: Command): boolean {
  return typeof command === 'function' ? command.length > 1 : /\{other(Address)?\}/.test(command);
}

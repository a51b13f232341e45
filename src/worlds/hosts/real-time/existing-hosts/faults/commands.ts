import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdtempSync, openSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Command } from '../../../../../core/function-test/test-file/running-options.ts';
import { removeTree } from '../../../../../core/runtime/remove.ts';
import { scaledByLoad } from '../../../../../core/watchdog/deadline.ts';

/** The timeout for a command. It is long because commands on Kubernetes pods are slow. */
const TIMEOUT_MS = 120_000;

/** Number of lines shown from a failed command's output. */
const LAST_LINES = 3;

/** The values of the placeholders in a command, such as `{host}`. */
export type Names = Readonly<Record<'host' | 'address' | 'other' | 'otherAddress', string>>;

/** Runs a user-supplied command. Rejects with its output if it fails. */
export async function execute(name: string, command: Command, names: Names): Promise<void> {
  if (typeof command === 'function') {
    await command(names.host, names.other);
    return;
  }
  const line = command.replace(/\{(\w+)\}/g, (placeholder, key: string) =>
    Object.hasOwn(names, key) ? names[key as keyof Names] : placeholder,
  );
  const { how, output } = await run(line);
  if (how !== null)
    throw new Error(`${name}: this command ${how}: ${line}${output === '' ? '' : `\n${output}`}`);
}

/**
 * Runs a command line until its shell exits. `how` describes a failure, and is null on success.
 * The command may start a server in the background, which must outlive this process. The output therefore goes to a file instead of
 * a pipe, and the shell is detached so that Ctrl-C does not reach it.
 */
async function run(line: string): Promise<{ readonly how: string | null; readonly output: string }> {
  const folder = mkdtempSync(join(tmpdir(), 'momus-command-'));
  const file = join(folder, 'output');
  const descriptor = openSync(file, 'w');
  try {
    const shell = spawn(line, { shell: true, stdio: ['ignore', descriptor, descriptor], detached: true });
    const timer = setTimeout(() => shell.kill('SIGKILL'), scaledByLoad(TIMEOUT_MS));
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

/** Whether a command applies to a pair of hosts, as opposed to isolating one host from all others. */
export function isPairwise(command: Command): boolean {
  return typeof command === 'function' ? command.length > 1 : /\{other(Address)?\}/.test(command);
}

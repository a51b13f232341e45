import type { UsedVariables } from '../../../core/spec/test-spec.ts';
import { Mentions } from './mentions.ts';
import { ShellVariables } from './shell-variables.ts';

/** Variables that describe this machine, so that a run on another one needs its own values. */
const OF_MACHINE = /^(PATH|HOME|TMPDIR|LANG|TZ|USER|SHELL|PWD|NODE_OPTIONS|MOMUS_.*)$/;

/**
 * For a process that runs one test in real time, and so sees the whole shell: sets the `recorded` variables of a replay, and records those that the test's
 * `file` mentions. Reads are not intercepted, because native code, such as `structuredClone`, rejects a proxy.
 */
export function recordEnvironment(file: string, recorded: UsedVariables = {}): ShellVariables {
  const { env } = process;
  const shell = new ShellVariables({ ...env }, recorded);
  const mentions = new Mentions();
  const mentioned = Object.keys(env).filter((name) => !OF_MACHINE.test(name) && mentions.has(file, name));
  for (const name of new Set([...Object.keys(recorded), ...mentioned.sort()])) {
    const value = shell.read(name);
    if (value === undefined) delete env[name];
    else env[name] = value;
  }
  return shell;
}

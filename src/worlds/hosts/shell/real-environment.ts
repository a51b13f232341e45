import type { UsedVariables } from '../../../core/spec/test-spec.ts';
import { Mentions } from './mentions.ts';
import { ShellVariables } from './shell-variables.ts';

/** Variables that describe this machine. They are not recorded, since a replay on another machine needs that machine's values. */
export const MACHINE_VARIABLES =
  /^(PATH|HOME|TMPDIR|LANG|TZ|USER|SHELL|PWD|NODE_OPTIONS|NODE_COMPILE_CACHE|MOMUS_.*)$/;

/**
 * Prepares the environment of a real-time test process, which inherits all of the shell's variables. Sets the `recorded` variables
 * of a replay, and records the variables that the test `file` mentions. Reads are not intercepted, because that would need a proxy
 * for `process.env`, which native code such as `structuredClone` rejects.
 */
export function recordEnvironment(file: string, recorded: UsedVariables = {}): ShellVariables {
  const { env } = process;
  const shell = new ShellVariables({ ...env }, recorded);
  const mentions = new Mentions();
  const mentioned = Object.keys(env).filter(
    (name) => !MACHINE_VARIABLES.test(name) && mentions.has(file, name),
  );
  for (const name of new Set([...Object.keys(recorded), ...mentioned.sort()])) {
    const value = shell.read(name);
    if (value === undefined) delete env[name];
    else env[name] = value;
  }
  return shell;
}

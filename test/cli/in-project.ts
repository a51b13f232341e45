import { join } from 'node:path';
import { momus } from './momus.ts';

/**
 * Like `inShell`, but runs the command in this process, which reuses its workers. The names of modules are relative to the project.
 * Use it with `keepProjects`, and for spec tests also with `keepThreads`.
 */
export async function inProject(
  directory: string,
  ...args: readonly string[]
): Promise<{ readonly code: number; readonly text: string; readonly out: string }> {
  const { code, out, err } = await momus(
    ...args.map((arg) => (arg.endsWith('.mjs') ? join(directory, arg) : arg)),
    ...(args[0] === 'test' ? ['--seed', '1'] : []),
    ...['--store', join(directory, '.momus')],
  );
  return { code, text: `${err}\n${out}`.replace(/\s+/g, ' ').trim(), out };
}

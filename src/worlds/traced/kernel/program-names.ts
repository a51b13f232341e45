import { readFileSync, readlinkSync } from 'node:fs';
import { basename } from 'node:path';
import { outside } from '../../../core/determinism/thread-state.ts';

/** The file name of a thread's executable, with symbolic links resolved. */
export function executableOf(tid: number): string {
  return basename(outside(() => readlinkSync(`/proc/${tid}/exe`))).replace(/ \(deleted\)$/, '');
}

const INTERPRETER = /^(?:python|pypy|node|perl|ruby|php|lua|java|dotnet|(?:ba|da)?sh)[\d.]*$/;

/**
 * Returns the name by which a program was started, such as `redis-server`, although that is a link to `redis-check-rdb`. `script` is
 * an interpreter's script, module or archive, and otherwise empty. Call this right after execve(2), because servers overwrite their
 * arguments.
 */
export function startedAs(tid: number): { readonly program: string; readonly script: string } {
  const [first = '', ...rest] = argumentsOf(tid);
  // Login shells get a leading dash.
  const program = basename(first).replace(/^-/, '') || executableOf(tid);
  const script = INTERPRETER.test(program) ? rest.find((argument) => !argument.startsWith('-')) : undefined;
  return { program, script: basename(script ?? '') };
}

function argumentsOf(tid: number): string[] {
  return outside(() => readFileSync(`/proc/${tid}/cmdline`, 'utf8')).split('\0');
}

/**
 * Returns the name that a program sees for the path that the real kernel has executed. That is its virtual path, unless the caller
 * gave the real path itself, as the wrapper scripts of a conda prefix do.
 */
export function startName(executed: string, virtual: string): string {
  return executed.startsWith('//') || executed.endsWith(virtual) ? virtual : executed;
}

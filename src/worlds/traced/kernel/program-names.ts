import { readFileSync, readlinkSync } from 'node:fs';
import { basename } from 'node:path';
import { outside } from '../../../core/determinism/thread-state.ts';

/** The file name of a thread's executable, with symbolic links resolved. */
export function executableOf(tid: number): string {
  return basename(outside(() => readlinkSync(`/proc/${tid}/exe`))).replace(/ \(deleted\)$/, '');
}

/**
 * Returns the name by which a program was started, such as `redis-server`, although that is a link to `redis-check-rdb`. Call this
 * right after execve(2), because servers overwrite their arguments.
 */
export function startedAs(tid: number): string {
  const [first = ''] = argumentsOf(tid);
  // Login shells get a leading dash.
  return basename(first).replace(/^-/, '') || executableOf(tid);
}

const INTERPRETER = /^(?:python|pypy|node|perl|ruby|php|lua|java|dotnet|(?:ba|da)?sh)[\d.]*$/;

/** Returns the script, module or archive that an interpreter was started with, or an empty string for any other program. */
export function scriptOf(tid: number, program: string): string {
  if (!INTERPRETER.test(program)) return '';
  return basename(argumentsOf(tid).find((argument, i) => i > 0 && !argument.startsWith('-')) ?? '');
}

function argumentsOf(tid: number): string[] {
  return outside(() => readFileSync(`/proc/${tid}/cmdline`, 'utf8')).split('\0');
}

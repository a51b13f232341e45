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
  const [first = ''] = outside(() => readFileSync(`/proc/${tid}/cmdline`, 'utf8')).split('\0', 1);
  // Login shells get a leading dash.
  return basename(first).replace(/^-/, '') || executableOf(tid);
}

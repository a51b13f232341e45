import { openLibc } from '../../../core/runtime/libc.ts';
import { waitpid } from './libc.ts';

const PR_SET_CHILD_SUBREAPER = 36;
const PR_GET_CHILD_SUBREAPER = 37;
const WNOHANG = 1;

const libc = openLibc();
const getOption: (option: number, into: Int32Array) => number = libc.func(
  'int prctl(int option, void *into)',
);
const setOption: (option: number, value: number) => number = libc.func(
  'int prctl(int option, uint64_t value)',
);

/**
 * Makes this process a subreaper until the returned function is called. It then adopts orphaned tracees, and reaps them when it
 * waits for them. Otherwise they would stay zombies of init, and their CPU time would not count toward the command's.
 */
export function adoptOrphans(): () => void {
  const before = new Int32Array(1);
  if (getOption(PR_GET_CHILD_SUBREAPER, before) !== 0 || before[0] !== 0) return () => {};
  setOption(PR_SET_CHILD_SUBREAPER, 1);
  return () => void setOption(PR_SET_CHILD_SUBREAPER, 0);
}

/** Reaps a zombie whose parent has just ended. Does nothing if another process has adopted it. */
export function reapOrphan(pid: number): void {
  waitpid(pid, 0, WNOHANG);
}

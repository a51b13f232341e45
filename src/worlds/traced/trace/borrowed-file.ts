import { CALL } from './calls.ts';
import { numberedCall } from './system-calls.ts';

/** A pidfd of the process that was used last. It keeps referring to that process if its PID is reused. */
let latest: { readonly pid: number; readonly pidfd: number } | null = null;

/**
 * Makes a system call on a process's open file from this process, which needs no ptrace stop. Both share the file's position. Returns
 * null if pidfd_getfd(2) fails: the descriptor is closed, the main thread has exited, or a sandbox forbids the call.
 */
export function callOnFileOf(pid: number, fd: number, call: number, a: number, b: number): number | null {
  if (latest?.pid !== pid) {
    forgetBorrowedFiles();
    latest = { pid, pidfd: numberedCall(CALL.pidfd_open, pid) };
  }
  const own = latest.pidfd < 0 ? -1 : numberedCall(CALL.pidfd_getfd, latest.pidfd, fd);
  if (own < 0) return null;
  const result = numberedCall(call, own, a, b);
  numberedCall(CALL.close, own);
  return result;
}

/** Closes the descriptor that `callOnFileOf` has kept open. */
export function forgetBorrowedFiles(): void {
  if (latest !== null && latest.pidfd >= 0) numberedCall(CALL.close, latest.pidfd);
  latest = null;
}

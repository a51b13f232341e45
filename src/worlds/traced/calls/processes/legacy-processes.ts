import { ERRNO } from '../../kernel/errno.ts';
import type { Handler, OverrideTable } from '../handler.ts';
import { nameOfCall } from '../unsupported.ts';
import { createChild } from './processes.ts';
import { schedulingQueries } from './scheduling.ts';
import { P_PIDFD } from './waits.ts';

/** Fails as on a kernel that lacks the call. The verdict names the call only if a program dies of the error. */
export const notImplemented: Handler = (thread) =>
  thread.process.unsupported.add(thread, nameOfCall(thread), ERRNO.ENOSYS, false);

/** Ignores RLIMIT_NPROC, and does not emulate the pidfd of CLONE_PIDFD. */
const clone: Handler = (thread) => createChild(thread, () => {});

const ignored: Handler = () => 0;

/** The calls on processes under `Semantics.inexactCalls`. */
export const INEXACT_PROCESSES: OverrideTable = {
  clone,
  fork: clone,
  vfork: clone,
  pidfd_open: notImplemented,
  pidfd_send_signal: notImplemented,
  waitid: (thread, replaced) => (thread.int(0) === P_PIDFD ? ERRNO.EINVAL : replaced(thread)),
  // Scheduling attributes never change, and queries ignore the thread ID.
  ...schedulingQueries((caller) => caller),
  sched_setaffinity: ignored,
  sched_setattr: ignored,
  sched_setparam: ignored,
  sched_setscheduler: ignored,
  setpriority: ignored,
};

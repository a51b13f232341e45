import { PASS_THROUGH, type Thread } from '../kernel/kernel.ts';
import type { TracedCall } from '../trace/filter.ts';
import type { Answers } from './handler.ts';

/** The real kernel makes these as they are: none of them waits, and what they do concerns their process alone. */
const REAL = [
  ...(['mincore', 'memfd_create', 'lseek', 'munmap'] as const),
  ...(['mlock', 'mlock2', 'munlock', 'mlockall', 'munlockall', 'seccomp'] as const),
  ...(['modify_ldt', 'set_thread_area', 'get_thread_area', 'restart_syscall'] as const),
  ...(['sched_get_priority_max', 'sched_get_priority_min'] as const),
  ...(['pkey_mprotect', 'pkey_alloc', 'pkey_free'] as const),
] as const satisfies readonly TracedCall[];

/** Calls about any process, which the real kernel makes about the caller instead: it doesn't know the numbers that programs use, and the answer is the same for all. */
const OF_ANY_PROCESS = [
  ...(['sched_getscheduler', 'sched_getparam', 'sched_rr_get_interval', 'sched_getattr'] as const),
] as const satisfies readonly TracedCall[];

export const REAL_CALLS: Answers = Object.fromEntries([
  ...REAL.map((name) => [name, () => PASS_THROUGH]),
  ...OF_ANY_PROCESS.map((name) => [name, (thread: Thread) => thread.native({ 0: 0 })]),
]);

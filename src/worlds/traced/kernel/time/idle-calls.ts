import { CALL, numbersOf } from '../../trace/calls.ts';
import { ERRNO } from '../errno.ts';
import { type Outcome, type Thread, WAITS } from '../kernel.ts';

/** Calls that change nothing, and whose arguments do not tell them apart. */
const PLAIN_QUERIES = numbersOf(
  'sched_yield',
  'getppid',
  'getuid',
  'geteuid',
  'gettimeofday',
  'clock_gettime',
  'time',
  'times',
  'getrusage',
  'sysinfo',
  'select',
  'pselect6',
);

/** Queries about the descriptor in their first argument. A poll that returns events is idle too: progress is what follows it. */
const DESCRIPTOR_QUERIES = numbersOf(
  'epoll_wait',
  'epoll_pwait',
  'epoll_pwait2',
  'fstat',
  'getsockopt',
  'getsockname',
  'getpeername',
  'timerfd_gettime',
);

const POLLS = numbersOf('poll', 'ppoll');

/** Queries about the path in their first argument, and about the path in their second argument. */
const PATH_QUERIES = numbersOf('stat', 'lstat', 'access');
const RELATIVE_PATH_QUERIES = numbersOf('newfstatat', 'statx', 'faccessat', 'faccessat2');

const QUERIES: ReadonlySet<number> = new Set([
  ...PLAIN_QUERIES,
  ...DESCRIPTOR_QUERIES,
  ...POLLS,
  ...PATH_QUERIES,
  ...RELATIVE_PATH_QUERIES,
]);

/** The number of bytes of a path that tell it apart. */
const PATH_BYTES = 512;

/** Whether a call has returned at once without changing anything: a query, or an attempt that would have had to wait. */
export function isIdleCall({ call }: Thread, outcome: Outcome): boolean {
  if (outcome === ERRNO.EAGAIN) return call !== CALL.futex;
  return call === CALL.wait4 ? outcome === 0 : outcome !== WAITS && QUERIES.has(call);
}

/** Identifies an idle call within a loop. Buffers are left out, because their addresses and contents vary between rounds. */
export function idleCallKey(thread: Thread): string {
  const { call } = thread;
  if (PLAIN_QUERIES.has(call)) return `${call}`;
  if (POLLS.has(call)) return `${call} ${thread.read(thread.argument(0), 4).toString('hex')}`;
  if (PATH_QUERIES.has(call)) return `${call} ${pathAt(thread, 0)}`;
  return `${call} ${thread.int(0)} ${RELATIVE_PATH_QUERIES.has(call) ? pathAt(thread, 1) : ''}`;
}

function pathAt(thread: Thread, argument: number): string {
  return thread.read(thread.argument(argument), PATH_BYTES).toString('latin1').split('\0', 1)[0]!;
}

import { CallError } from '../kernel/call-error.ts';
import { ERRNO } from '../kernel/errno.ts';
import type { Outcome, Thread } from '../kernel/kernel.ts';
import { CALL, type CallName, numbersOf } from '../trace/calls.ts';
import { AIO_CALLS } from './aio/aio.ts';
import { checkArguments } from './allow-lists/arguments.ts';
import { CAPABILITY_CALLS } from './capabilities.ts';
import { DESCRIPTOR_CALLS } from './descriptors.ts';
import { ATTRIBUTE_CALLS } from './files/attributes.ts';
import { XATTR_CALLS } from './files/extended-attributes.ts';
import { FILE_NAME_CALLS } from './files/file-names.ts';
import { FILE_WRITE_CALLS } from './files/file-writes.ts';
import { FOLDER_CALLS } from './files/folders.ts';
import { checkPermissions } from './files/guarded-calls.ts';
import { MAPPING_CALLS } from './files/mapping.ts';
import { OPEN_CALLS } from './files/open.ts';
import { READ_CALLS } from './files/read-write.ts';
import { FILE_TIME_CALLS } from './files/set-times.ts';
import { SYNC_CALLS } from './files/sync.ts';
import { TRANSFER_CALLS } from './files/transfers.ts';
import { WATCHING_CALLS, withWatchers } from './files/watching.ts';
import type { Handler, HandlerTable } from './handler.ts';
import { MACHINE_CALLS } from './machine.ts';
import { POLL_CALLS } from './poll.ts';
import { FUTEX_CALLS } from './processes/futex.ts';
import { LIMIT_CALLS } from './processes/limits.ts';
import { PIDFD_CALLS } from './processes/pidfds.ts';
import { PROCESS_CALLS } from './processes/processes.ts';
import { SCHEDULING_CALLS } from './processes/scheduling.ts';
import { SEMAPHORE_CALLS } from './processes/semaphores.ts';
import { SHARED_MEMORY_CALLS } from './processes/shared-memory.ts';
import { SIGNAL_CALLS } from './processes/signals.ts';
import { TIME_CALLS } from './processes/time.ts';
import { TIMER_CALLS } from './processes/timers.ts';
import { USAGE_CALLS } from './processes/usage.ts';
import { WAIT_CALLS } from './processes/waits.ts';
import { REAL_CALLS } from './real.ts';
import { MESSAGE_CALLS } from './sockets/messages.ts';
import { SOCKET_OPTION_CALLS } from './sockets/options.ts';
import { SOCKET_CALLS } from './sockets/sockets.ts';
import { missed, nameOfCall, rejectionBy, unsupported } from './unsupported.ts';
import { USER_CALLS } from './users.ts';

const TABLES: readonly HandlerTable[] = [
  AIO_CALLS,
  CAPABILITY_CALLS,
  DESCRIPTOR_CALLS,
  ATTRIBUTE_CALLS,
  FILE_TIME_CALLS,
  FOLDER_CALLS,
  MAPPING_CALLS,
  OPEN_CALLS,
  SYNC_CALLS,
  MESSAGE_CALLS,
  SOCKET_OPTION_CALLS,
  FILE_NAME_CALLS,
  FILE_WRITE_CALLS,
  FUTEX_CALLS,
  LIMIT_CALLS,
  MACHINE_CALLS,
  PIDFD_CALLS,
  POLL_CALLS,
  PROCESS_CALLS,
  READ_CALLS,
  REAL_CALLS,
  SCHEDULING_CALLS,
  SEMAPHORE_CALLS,
  SHARED_MEMORY_CALLS,
  SIGNAL_CALLS,
  SOCKET_CALLS,
  TIME_CALLS,
  TIMER_CALLS,
  TRANSFER_CALLS,
  USAGE_CALLS,
  USER_CALLS,
  WAIT_CALLS,
  WATCHING_CALLS,
  XATTR_CALLS,
];

/** Handlers by system call number. */
export const HANDLERS = new Map<number, Handler>();
for (const [name, handler] of TABLES.flatMap((table) => Object.entries(table))) {
  const call = CALL[name as CallName];
  if (HANDLERS.has(call)) throw new Error(`${name} is answered by two tables`);
  HANDLERS.set(call, handler);
}

/** An injected error does not fail these calls at once. A sync fails when it completes, and then drops its data (`finishSync`). */
const FAIL_AT_COMPLETION = numbersOf('fsync', 'fdatasync', 'io_submit');

/** Dispatches a thread's system call. A call without a handler fails, because it might block in the real kernel and hang the run. */
export function answerCall(thread: Thread): Outcome {
  thread.process.unsupported.onCall(thread);
  thread.process.machine.disk.noteCloses();
  thread.process.machine.writtenFiles.beforeCall(thread.call);
  try {
    if (thread.mustFail && !FAIL_AT_COMPLETION.has(thread.call)) return ERRNO.EIO;
    checkArguments(thread);
    checkPermissions(thread);
    const handler = HANDLERS.get(thread.call) ?? missed;
    const outcome = withWatchers(thread, handler);
    if (isOptionalRefusal(thread, handler, outcome))
      thread.process.unsupported.add(thread, nameOfCall(thread), outcome, false);
    return outcome;
  } catch (error) {
    if (!(error instanceof CallError)) throw error;
    if (error.errno !== ERRNO.EILSEQ) return error.errno;
    return unsupported(thread, 'a file name that is not UTF-8', error.errno);
  }
}

/** Whether Momus rejected a call that most programs can do without. rseq(2) is excluded, because libc calls it at every start. */
function isOptionalRefusal({ call }: Thread, handler: Handler, outcome: Outcome): outcome is number {
  if (outcome !== ERRNO.ENOSYS && outcome !== ERRNO.EPERM) return false;
  return call !== CALL.rseq && (rejectionBy(handler) ?? 'missed') !== 'missed';
}

import { Output } from '../descriptors/small.ts';
import type { Outcome, Thread } from '../kernel/kernel.ts';
import { CALL } from '../trace/calls.ts';
import { answerCall } from './answer.ts';
import { forgetPaths } from './files/real-paths.ts';

/** Calls with which loggers get their PID or thread ID. */
const IDENTITY_CALLS: ReadonlySet<number> = new Set([CALL.getpid, CALL.gettid]);

/** Calls that print, or that inspect the output stream before the first line. */
const PRINTS: ReadonlySet<number> = new Set([
  CALL.write,
  CALL.writev,
  CALL.fstat,
  CALL.newfstatat,
  CALL.ioctl,
  CALL.fcntl,
]);

/** Handles a free call (`free-looks.ts`), such as printing or `getpid`, which no program can observe. Returns null for any other call. */
export function answerLook(thread: Thread): Outcome | null {
  if (!isFreeCall(thread)) return null;
  // Free calls do not advance the call count, so the previous call's cached paths would appear current.
  forgetPaths(thread);
  const outcome = answerCall(thread);
  if (thread.call === CALL.fcntl) thread.process.stretch.copied();
  return outcome;
}

function isFreeCall(thread: Thread): boolean {
  if (IDENTITY_CALLS.has(thread.call)) return true;
  if (!PRINTS.has(thread.call)) return false;
  const { description } = thread;
  return description instanceof Output && !description.isRead;
}

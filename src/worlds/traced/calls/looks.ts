import { Output } from '../descriptors/small.ts';
import type { Outcome, Thread } from '../kernel/kernel.ts';
import { CALL } from '../trace/calls.ts';
import { answerCall } from './answer.ts';
import { forgetPaths } from './files/real-paths.ts';

/** Calls by which loggers ask who writes the line. */
const WHO: ReadonlySet<number> = new Set([CALL.getpid, CALL.gettid]);

/** Calls that print; before the first line libraries also ask what they write to, and how. */
const PRINTS: ReadonlySet<number> = new Set([
  ...[CALL.write, CALL.writev],
  ...[CALL.fstat, CALL.newfstatat, CALL.ioctl, CALL.fcntl],
]);

/** Answers the call at which a thread stands if that changes nothing for any program (`free-looks.ts`): it prints, or asks for its number. Null: it is another call. */
export function answerLook(thread: Thread): Outcome | null {
  if (!isLook(thread)) return null;
  // Such a call isn't counted, so they would be taken for its own.
  forgetPaths(thread);
  const outcome = answerCall(thread);
  if (thread.call === CALL.fcntl) thread.process.stretch.copied();
  return outcome;
}

function isLook(thread: Thread): boolean {
  if (WHO.has(thread.call)) return true;
  if (!PRINTS.has(thread.call)) return false;
  const { description } = thread;
  return description instanceof Output && !description.isRead;
}

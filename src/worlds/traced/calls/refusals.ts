import { ERRNO } from '../kernel/errno.ts';
import type { Thread } from '../kernel/kernel.ts';
import { CALL_NAMES } from '../trace/calls.ts';
import type { Handler } from './handler.ts';

/**
 * Ways to refuse a call, which `docs/platforms-and-limits.md` lists (`npm run docs -- refusals`):
 *
 * - `missed`: some programs don't work without it, so the verdict names it;
 * - `unknown`: as by a kernel from before the call, so that programs do without;
 * - `forbidden`: as by the real kernel to everybody but root;
 * - `unsupported`: as by a file system without it.
 */
export type Refusal = 'missed' | 'unknown' | 'forbidden' | 'unsupported';

const REFUSALS = new Map<Handler, Refusal>();

/** Marks a handler that always refuses its call. */
export function refusing(refusal: Refusal, handler: Handler): Handler {
  REFUSALS.set(handler, refusal);
  return handler;
}

/** How a handler refuses its call; null: it answers. */
export function refusalBy(handler: Handler): Refusal | null {
  return REFUSALS.get(handler) ?? null;
}

/** The name of the call that a thread makes. */
export function nameOfCall({ call }: Thread): string {
  return CALL_NAMES.get(call) ?? `system call ${call}`;
}

/** Fails a call with `errno`, and records the unsupported feature in the history. */
export function miss(thread: Thread, what: string, errno: number): number {
  thread.process.miss(what);
  return thread.process.unsupported.add(thread, what, errno, true);
}

/** Like `miss`, but without an event, which would change the fingerprints of stored runs. Use it for new cases. */
export function unsupported(thread: Thread, what: string, errno: number): number {
  const { process } = thread;
  process.machine.runState.noteUnsupported(process, what);
  return process.unsupported.add(thread, what, errno, true);
}

const missedWith = (error: number) => refusing('missed', (thread) => miss(thread, nameOfCall(thread), error));

/** Refuses what Momus doesn't know, too. */
export const missed = missedWith(ERRNO.ENOSYS);
export const missedAsForbidden = missedWith(ERRNO.EPERM);
export const unknown = refusing('unknown', () => ERRNO.ENOSYS);
export const forbidden = refusing('forbidden', () => ERRNO.EPERM);

/** Parts of calls that are answered otherwise. The verdict names these, too. */
export const REFUSED_PARTS = {
  urgentData: 'urgent data (MSG_OOB)',
  packets: 'Unix sockets of packets (SOCK_SEQPACKET)',
} as const;

/** Refuses a part of a call. */
export function missPart(thread: Thread, part: keyof typeof REFUSED_PARTS): number {
  return miss(thread, REFUSED_PARTS[part], ERRNO.EOPNOTSUPP);
}

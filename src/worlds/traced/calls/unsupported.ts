import { ERRNO } from '../kernel/errno.ts';
import type { Thread } from '../kernel/kernel.ts';
import { CALL_NAMES } from '../trace/calls.ts';
import type { Handler } from './handler.ts';

/**
 * The ways to reject a call, as listed in `catalogue/system-calls.md` (`npm run docs -- refusals`):
 *
 * - `missed`: some programs need the call, so the verdict mentions it;
 * - `unknown`: ENOSYS, as from an older kernel, so that programs use a fallback;
 * - `forbidden`: EPERM, as Linux returns to any user but root.
 */
export type Rejection = 'missed' | 'unknown' | 'forbidden';

const REFUSALS = new Map<Handler, Rejection>();

/** Marks a handler as one that rejects its call. */
export function markAsRejecting(refusal: Rejection, handler: Handler): Handler {
  REFUSALS.set(handler, refusal);
  return handler;
}

/** How a handler rejects its call, or null if it implements the call. */
export function rejectionBy(handler: Handler): Rejection | null {
  return REFUSALS.get(handler) ?? null;
}

/** The name of the thread's current system call. */
export function nameOfCall({ call }: Thread): string {
  return CALL_NAMES.get(call) ?? `system call ${call}`;
}

/** Fails a call with `errno`, and records the unsupported feature in the history. */
export function miss(thread: Thread, feature: string, errno: number): number {
  thread.process.miss(feature);
  return thread.process.unsupported.add(thread, feature, errno, true);
}

/** Like `miss`, but records no event, so it does not change the fingerprint of a run. Use this for new cases. */
export function unsupported(thread: Thread, feature: string, errno: number): number {
  const { process } = thread;
  process.machine.runState.noteUnsupported(process, feature);
  return process.unsupported.add(thread, feature, errno, true);
}

const missedWith = (error: number) =>
  markAsRejecting('missed', (thread) => miss(thread, nameOfCall(thread), error));

/** Fails with ENOSYS and records the call as unsupported. Calls without a handler get this one. */
export const missed = missedWith(ERRNO.ENOSYS);
export const missedAsForbidden = missedWith(ERRNO.EPERM);
/** Like `missed`, for a call that programs use to probe for a feature. The verdict only notes it, unless the program dies of it. */
export const probed = markAsRejecting('missed', (thread) =>
  unsupported(thread, nameOfCall(thread), ERRNO.ENOSYS),
);
export const unknown = markAsRejecting('unknown', () => ERRNO.ENOSYS);
export const forbidden = markAsRejecting('forbidden', () => ERRNO.EPERM);

/** Unsupported features of otherwise supported calls. The verdict mentions them too. */
export const UNSUPPORTED_FEATURES = {
  urgentData: 'urgent data (MSG_OOB)',
} as const;

/** Rejects a feature of `UNSUPPORTED_FEATURES` with EOPNOTSUPP. */
export function rejectFeature(thread: Thread, part: keyof typeof UNSUPPORTED_FEATURES): number {
  return miss(thread, UNSUPPORTED_FEATURES[part], ERRNO.EOPNOTSUPP);
}

import { robustListOf } from '../trace/libc.ts';
import type { Thread } from './kernel.ts';

const FUTEX_TID_MASK = 0x3fff_ffff;
const FUTEX_OWNER_DIED = 0x4000_0000;
const FUTEX_WAITERS = 0x8000_0000;

const ROBUST_LIST_LIMIT = 2048;

/**
 * Releases the robust futexes of an exiting thread: marks each with FUTEX_OWNER_DIED and wakes one waiter (get_robust_list(2)).
 * The real kernel would skip them, because they hold the virtual thread ID.
 */
export function releaseLocks(thread: Thread): void {
  const head = robustListOf(thread.tracee.tid);
  if (head === 0) return;
  const word = (address: number): number => {
    const bytes = thread.read(address, 8);
    return bytes.length < 8 ? 0 : Number(bytes.readBigInt64LE(0));
  };
  const [first, offset, pending] = [word(head), word(head + 8), word(head + 16)];
  for (
    let entry = first, i = 0;
    entry !== head && entry !== 0 && i < ROBUST_LIST_LIMIT;
    entry = word(untagged(entry)), i++
  )
    if (entry !== pending) release(thread, untagged(entry) + offset);
  if (pending !== 0) release(thread, untagged(pending) + offset);
}

/** Clears the lowest bit of a list pointer, which marks a priority-inheritance futex. */
function untagged(entry: number): number {
  return entry - (entry % 2);
}

function release(thread: Thread, lock: number): void {
  const bytes = Buffer.from(thread.read(lock, 4));
  if (bytes.length < 4) return;
  const word = bytes.readUInt32LE(0);
  if ((word & FUTEX_TID_MASK) !== thread.id) return;
  bytes.writeUInt32LE(((word & FUTEX_WAITERS) | FUTEX_OWNER_DIED) >>> 0);
  thread.write(lock, bytes);
  if ((word & FUTEX_WAITERS) !== 0) thread.process.machine.futexes.wake(thread, lock, 1);
}

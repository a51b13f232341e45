import { robustListOf } from '../trace/libc.ts';
import type { Thread } from './kernel.ts';

const FUTEX_TID_MASK = 0x3fff_ffff;
const FUTEX_OWNER_DIED = 0x4000_0000;
const FUTEX_WAITERS = 0x8000_0000;

const ROBUST_LIST_LIMIT = 2048;

/**
 * Releases the locks of a thread that is about to end: marks them, and wakes a thread that waits for each (get_robust_list(2)). The real kernel doesn't find them, since they
 * hold the number of the thread for programs, and not that for the kernel.
 */
export function releaseLocks(thread: Thread): void {
  const head = robustListOf(thread.tracee.tid);
  if (head === 0) return;
  const word = (address: number): number => {
    const bytes = thread.read(address, 8);
    return bytes.length < 8 ? 0 : Number(bytes.readBigInt64LE(0));
  };
  const [first, offset, underWay] = [word(head), word(head + 8), word(head + 16)];
  for (
    let entry = first, i = 0;
    entry !== head && entry !== 0 && i < ROBUST_LIST_LIMIT;
    entry = word(plain(entry)), i++
  )
    if (entry !== underWay) release(thread, plain(entry) + offset);
  if (underWay !== 0) release(thread, plain(underWay) + offset);
}

/** The lowest bit says of what kind the lock is. */
function plain(entry: number): number {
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

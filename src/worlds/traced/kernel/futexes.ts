import { outside } from '../../../core/determinism/thread-state.ts';
import { invariant } from '../../../core/faults/invariant.ts';
import { regionAt, regionsOf } from '../../../core/runtime/regions.ts';
import type { FutexCalls, FutexKey, Process, Thread } from './kernel.ts';

interface Waiter {
  readonly thread: Thread;
  place: FutexKey;
  readonly bits: number;
  readonly result: number;
}

/** The FIFO wait queue of all futexes of a machine (futex(2)). */
export class Futexes implements FutexCalls {
  private waiters: Waiter[] = [];
  private readonly waiting = new Set<Pick<Thread, 'id'>>();
  /** One identity token per shared memory object, keyed by the device and inode of its backing file. */
  private readonly shared = new Map<string, object>();

  add(waiter: Waiter): void {
    this.waiters.push(waiter);
    this.waiting.add(waiter.thread);
  }

  isWaiting(thread: Thread): boolean {
    return this.waiting.has(thread);
  }

  remove(thread: Pick<Thread, 'id'>): void {
    if (this.waiting.delete(thread)) this.waiters = this.waiters.filter((waiter) => waiter.thread !== thread);
  }

  placeOf(thread: Thread, address: number): FutexKey {
    const found = outside(() => sharedMappingAt(thread.tracee.tid, address));
    if (found === null) return { memory: thread.process, at: address };
    const memory = this.shared.get(found.name) ?? {};
    this.shared.set(found.name, memory);
    return { memory, at: found.at };
  }

  wake(thread: Thread, address: number, limit: number, { isPrivate = false, bits = -1 } = {}): number {
    let woken = 0;
    for (const waiter of this.waitersAt(thread, address, isPrivate)) {
      if ((waiter.bits & bits) === 0) continue;
      this.wakeWaiter(waiter);
      // Like Linux, wake one waiter even if the limit is 0.
      if (++woken >= limit) break;
    }
    return woken;
  }

  waitingAt(thread: Thread, address: number, isPrivate: boolean): readonly Thread[] {
    return this.waitersAt(thread, address, isPrivate).map((waiter) => waiter.thread);
  }

  move(thread: Thread, from: number, to: number, limit: number, isPrivate: boolean): number {
    const moved = this.waitersAt(thread, from, isPrivate).slice(0, limit);
    if (moved.length === 0) return 0;
    const place = isPrivate ? { memory: thread.process, at: to } : this.placeOf(thread, to);
    for (const waiter of moved) waiter.place = place;
    return moved.length;
  }

  /** Removes the threads of a process that has ended. */
  forget(process: Process): void {
    for (const { thread } of this.waiters) if (thread.process === process) this.waiting.delete(thread);
    this.waiters = this.waiters.filter(({ thread }) => thread.process !== process);
  }

  private wakeWaiter({ thread, result }: Waiter): void {
    this.remove(thread);
    thread.finish(result);
  }

  private waitersAt(thread: Thread, address: number, isPrivate: boolean): Waiter[] {
    invariant(this.waiters.length >= this.waiting.size, 'every thread that waits for a futex is queued');
    if (this.waiters.length === 0) return [];
    const { memory, at } = isPrivate
      ? { memory: thread.process, at: address }
      : this.placeOf(thread, address);
    return this.waiters.filter(({ place }) => place.at === at && place.memory === memory);
  }
}

/** Returns the backing file and offset of an address in a shared mapping (proc(5)), or null if the memory is private. */
function sharedMappingAt(
  tid: number,
  address: number,
): { readonly name: string; readonly at: number } | null {
  const region = regionAt(regionsOf(tid), address);
  if (!region?.permissions.endsWith('s')) return null;
  return { name: `${region.device} ${region.inode}`, at: region.offset + address - region.start };
}

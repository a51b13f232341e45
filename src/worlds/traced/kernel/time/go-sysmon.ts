import { outside } from '../../../../core/determinism/thread-state.ts';
import { MILLISECOND, type Nanos } from '../../../../core/world/nanos.ts';
import { positionOf, stackAt } from '../../sites/call-stack.ts';
import { CALL, numbersOf } from '../../trace/calls.ts';
import type { Sysmon, Thread } from '../kernel.ts';

/** The first and shortest sleep of sysmon (`runtime/proc.go`). */
export const SYSMON_SLEEP: Nanos = 20_000;

/** Sysmon runs after this many skipped wake-ups, because it also starts periodic garbage collections. */
const MAX_SKIPS = 100;

/** Enough frames to get past the runtime's wrappers of a system call. */
const FRAMES = 5;

/** The runtime's own wait for the network. Its wrapper and caller count too, because a function without a frame hides its caller. */
const POLLER = /^runtime\.(?:netpoll|epollwait|find[rR]unnable)$/;

const EPOLL_WAITS = numbersOf('epoll_wait', 'epoll_pwait');

/**
 * Saves the ptrace stops of an idle Go program. The runtime's sysmon thread polls for goroutines that are blocked in a system call or
 * run for too long. It has nothing to do while all other threads wait in the scheduler, so its sleep is then extended. A thread that
 * runs, or waits anywhere else, such as in C code, lets sysmon wake as usual.
 */
export class GoSysmon implements Sysmon {
  thread: Thread | null = null;
  private skips = 0;
  /** Whether the runtime makes the calls, by their address or, for epoll, by the description. */
  private readonly runtimeCalls = new Map<number, boolean>();
  private readonly runtimePollers = new WeakMap<object, boolean>();
  private readonly examined = new WeakSet<Thread>();

  onSleep(thread: Thread, duration: Nanos): boolean {
    const isCandidate = this.thread === null && thread.call === CALL.nanosleep && duration === SYSMON_SLEEP;
    if (isCandidate && !this.examined.has(thread)) {
      this.examined.add(thread);
      if (isCalledBy(thread, /^runtime\.sysmon$/, FRAMES)) this.thread = thread;
    }
    if (thread !== this.thread) return false;
    this.skips = 0;
    return true;
  }

  skipsWakeUp(sleeper: Thread): boolean {
    if (sleeper !== this.thread || this.skips++ >= MAX_SKIPS) return false;
    let hasPoller = false;
    for (const thread of sleeper.process.threads) {
      if (thread === sleeper) continue;
      if (!thread.isWaiting) return false;
      if (this.isPoller(thread)) hasPoller = true;
      else if (!this.isParked(thread)) return false;
    }
    // Without a poller, sysmon polls the network itself.
    return hasPoller;
  }

  pollTimeout(thread: Thread, timeout: Nanos): Nanos {
    // The runtime rounds the time until its next timer down to milliseconds, and would then wait one more millisecond for the rest.
    return this.thread !== null && timeout > MILLISECOND && this.isPoller(thread)
      ? timeout + MILLISECOND
      : timeout;
  }

  private isPoller(thread: Thread): boolean {
    const epoll = EPOLL_WAITS.has(thread.call) ? thread.description : undefined;
    if (epoll === undefined) return false;
    if (!this.runtimePollers.has(epoll)) this.runtimePollers.set(epoll, isCalledBy(thread, POLLER, FRAMES));
    return this.runtimePollers.get(epoll)!;
  }

  private isParked(thread: Thread): boolean {
    if (thread.call !== CALL.futex) return false;
    const { pc } = positionOf(thread);
    if (!this.runtimeCalls.has(pc)) this.runtimeCalls.set(pc, isCalledBy(thread, /^runtime\.futex$/, 1));
    return this.runtimeCalls.get(pc)!;
  }
}

function isCalledBy(thread: Thread, name: RegExp, depth: number): boolean {
  return outside(() => stackAt(thread, positionOf(thread), depth)).some((frame) =>
    name.test(frame.function ?? ''),
  );
}

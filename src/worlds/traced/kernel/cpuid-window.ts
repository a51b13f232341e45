import { CALL, numbersOf } from '../trace/calls.ts';
import { ARCH_SET_CPUID } from '../trace/launch.ts';
import { ERRNO } from './errno.ts';
import type { Outcome, Process, Thread } from './kernel.ts';

/** For this many system calls after a process has executed a program or opened a library, `cpuid` traps so that Momus can emulate it. */
const WINDOW_CALLS = 2_000;

const EXEC_CALLS = numbersOf('execve', 'execveat');

/** Frequent calls after which the thread still exists, so that the tracer can inject arch_prctl(2). */
const INJECTION_POINTS = numbersOf(
  ...(['fstat', 'newfstatat', 'read', 'recvfrom', 'recvmsg', 'sendto', 'futex', 'sched_yield'] as const),
  ...(['epoll_wait', 'epoll_pwait', 'poll', 'ppoll', 'select', 'pselect6'] as const),
  ...(['nanosleep', 'clock_nanosleep'] as const),
);

/**
 * Makes `cpuid` trap only while code initializes, which is when it detects the CPU. Trapping all the time is too slow: the kernel
 * writes a model-specific register at every switch to or from such a thread, which can double the cost of a ptrace stop in a virtual
 * machine.
 */
export class CpuidWindow {
  /** The calls that remain in each process's window. */
  private readonly remaining = new WeakMap<Process, number>();
  /** Whether `cpuid` traps in each thread. A new thread has no entry, and has inherited its creator's setting. */
  private readonly faults = new WeakMap<Thread, boolean>();

  onLibrary(process: Process): void {
    this.remaining.set(process, WINDOW_CALLS);
  }

  /** Call it after the handler of each system call. */
  afterCall(thread: Thread, outcome: Outcome): void {
    const { process, call } = thread;
    if (EXEC_CALLS.has(call)) {
      this.remaining.set(process, WINDOW_CALLS);
      this.faults.delete(thread);
      return;
    }
    const remaining = this.remaining.get(process) ?? 0;
    if (remaining > 0) this.remaining.set(process, remaining - 1);
    const shouldFault = remaining > 0;
    if (this.faults.get(thread) === shouldFault || !INJECTION_POINTS.has(call) || typeof outcome !== 'number')
      return;
    if ((outcome < 0 && outcome !== ERRNO.ETIMEDOUT) || thread.isInterrupted) return;
    thread.native({ 0: ARCH_SET_CPUID, 1: shouldFault ? 0 : 1 }, CALL.arch_prctl);
    this.faults.set(thread, shouldFault);
  }
}

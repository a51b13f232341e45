import { CALL, numbersOf } from '../trace/calls.ts';
import { ARCH_SET_CPUID } from '../trace/launch.ts';
import { ERRNO } from './errno.ts';
import type { Outcome, Process, Thread } from './kernel.ts';

/** System calls of a process for which `cpuid` keeps faulting after it has started a program or opened a library. */
const WINDOW = 2_000;

const EXECUTING = numbersOf('execve', 'execveat');

/** Frequent calls after which the thread still exists, and can make one more call for the tracer. */
const HARMLESS = numbersOf(
  ...(['fstat', 'newfstatat', 'read', 'recvfrom', 'recvmsg', 'sendto', 'futex', 'sched_yield'] as const),
  ...(['epoll_wait', 'epoll_pwait', 'poll', 'ppoll', 'select', 'pselect6'] as const),
  ...(['nanosleep', 'clock_nanosleep'] as const),
);

/**
 * Makes `cpuid` fault only while code initializes, which is when it detects the CPU. The kernel writes a model-specific register at every switch to
 * or from a thread for which `cpuid` faults, and in a virtual machine that can double the cost of a stop.
 */
export class CpuidWindow {
  /** The calls that remain in each process's window. */
  private readonly remaining = new WeakMap<Process, number>();
  /** Whether `cpuid` faults. A new thread is absent, and has inherited its creator's setting. */
  private readonly faults = new WeakMap<Thread, boolean>();

  onLibrary(process: Process): void {
    this.remaining.set(process, WINDOW);
  }

  /** Call it after the handler of each system call. */
  afterCall(thread: Thread, outcome: Outcome): void {
    const { process, call } = thread;
    if (EXECUTING.has(call)) {
      this.remaining.set(process, WINDOW);
      this.faults.delete(thread);
      return;
    }
    const remaining = this.remaining.get(process) ?? 0;
    if (remaining > 0) this.remaining.set(process, remaining - 1);
    const shouldFault = remaining > 0;
    if (this.faults.get(thread) === shouldFault || !HARMLESS.has(call) || typeof outcome !== 'number') return;
    if ((outcome < 0 && outcome !== ERRNO.ETIMEDOUT) || thread.isInterrupted) return;
    thread.native({ 0: ARCH_SET_CPUID, 1: shouldFault ? 0 : 1 }, CALL.arch_prctl);
    this.faults.set(thread, shouldFault);
  }
}

import { CALL, type CallName } from '../trace/calls.ts';
import type { SharedPage } from '../trace/clock-page.ts';
import { Tracee } from '../trace/tracee.ts';

/** Bytes of the shared page that injected calls use for their arguments. */
export const SCRATCH_BYTES = 8192;

/**
 * Runs system calls in a stopped thread. It has its own `Tracee`, so that register changes buffered in the virtual kernel's `Tracee`
 * stay intact.
 */
export class Injector {
  readonly tracee: Tracee;
  /** The address of a system call instruction in the process. */
  readonly gadget: number;
  readonly page: SharedPage;

  constructor(tid: number, gadget: number, page: SharedPage) {
    this.tracee = new Tracee(tid);
    this.gadget = gadget;
    this.page = page;
  }

  get tid(): number {
    return this.tracee.tid;
  }

  /** Returns the result of the call, or a negative error number. */
  attempt(name: CallName, ...args: readonly number[]): number {
    return this.tracee.inject(this.gadget, CALL[name], ...args);
  }

  /** Like `attempt`, but throws if the call fails. */
  call(name: CallName, ...args: readonly number[]): number {
    const result = this.attempt(name, ...args);
    if (result < 0) throw new Error(`${name} failed in thread ${this.tid}: errno ${-result}`);
    return result;
  }

  /** Returns the injector of another thread that runs the same program. */
  sibling(tid: number): Injector {
    return new Injector(tid, this.gadget, this.page);
  }

  /** Creates a thread or process (clone(2)), which is traced and stopped. */
  clone(flags: number, clearChildTid = 0): Injector {
    const child = this.sibling(this.call('clone', flags, 0, 0, clearChildTid, 0));
    if (child.tracee.wait() === 'ended') throw new Error('a cloned thread ended at once');
    return child;
  }

  /** Moves a thread from its seccomp stop to the end of the call, without making the call. */
  skipCall(): void {
    this.tracee.readRegisters();
    this.tracee.answer(0);
    this.resumeUntil('syscall');
  }

  /** Moves the thread to a seccomp stop. The registers restored later determine the call. */
  enterCall(): void {
    this.tracee.readRegisters();
    this.tracee.aim(this.gadget, CALL.getpid);
    this.resumeUntil('call');
  }

  private resumeUntil(target: 'call' | 'syscall'): void {
    for (;;) {
      const stop = this.tracee.resume(target);
      if (stop === target) return;
      if (stop === 'ended') throw new Error(`thread ${this.tid} ended during a snapshot`);
    }
  }
}

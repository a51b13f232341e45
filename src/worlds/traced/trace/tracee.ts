import { Registers } from '../processors/registers.ts';
import { PROCESSOR } from '../processors/this-processor.ts';
import { CallBatch } from './call-batch.ts';
import { CALL } from './calls.ts';
import { addressOf, Iovec, kill, ptrace, ptraceWith, waitpid, wasInterrupted } from './libc.ts';

// Requests and options of ptrace(2).
const PTRACE_CONT = 7;
const PTRACE_SINGLESTEP = 9;
const PTRACE_SYSCALL = 24;
const PTRACE_GETEVENTMSG = 0x4201;
const PTRACE_GETSIGINFO = 0x4202;
const PTRACE_SETSIGINFO = 0x4203;
const PTRACE_GETREGSET = 0x4204;
const PTRACE_SETREGSET = 0x4205;
const PTRACE_SEIZE = 0x4206;
const PTRACE_INTERRUPT = 0x4207;

const PTRACE_O_TRACESYSGOOD = 1; // distinguishes syscall stops from SIGTRAP
const PTRACE_O_TRACEFORK = 2;
const PTRACE_O_TRACEVFORK = 4;
const PTRACE_O_TRACECLONE = 8;
const PTRACE_O_TRACEEXEC = 0x10;
const PTRACE_O_TRACESECCOMP = 0x80;
/** Kills all tracees when this process exits, for any reason. */
const PTRACE_O_EXITKILL = 0x100000;

export const __WALL = 0x40000000;

const WNOHANG = 1;
const EINTR = 4;

const SIGKILL = 9;
export const SIGTRAP = 5;
/** The real kernel sends this signal after each second of a process's CPU time. Programs never see it. */
export const SIGXCPU = 24;

/** The kinds of ptrace stop. */
export type Stop =
  /** A seccomp stop, at the entry of a system call that the filter reports. */
  | 'call'
  /** A syscall-entry or syscall-exit stop, after PTRACE_SYSCALL. */
  | 'syscall'
  | 'fork'
  | 'vfork'
  | 'clone'
  | 'exec'
  /** PTRACE_EVENT_STOP: the thread was interrupted, or is new. */
  | 'stop'
  /** A signal-delivery stop. */
  | 'signal'
  | 'ended';

const EVENTS: Readonly<Record<number, Stop>> = {
  1: 'fork',
  2: 'vfork',
  3: 'clone',
  4: 'exec',
  7: 'call',
  128: 'stop',
};

/** After these numbers of CPU ticks (`cpu-ticks.ts`) without a system call, a thread is interrupted to check whether it is spinning. */
const SPIN_CHECK_TICKS: readonly number[] = [4, 24];

const REGISTERS = PROCESSOR.registers;

const status = new Int32Array(new ArrayBuffer(128));
const statusAt = addressOf(status);
const batch = new CallBatch();
const message = Buffer.allocUnsafeSlow(128);

/** The registers of the thread into which a call is being injected. */
const savedRegisters = new Registers();

/** A debugger's replacements for `Tracee.run` and `Tracee.step`. They return the same stops, and handle the debugger's own stops in between. */
export interface TraceeControl {
  run(tracee: Tracee, signal: number): Stop;
  step(tracee: Tracee): Stop | null;
}

/** The breakpoints that Momus has set in a program for itself. */
export interface TrapHandler {
  /** Handles a SIGTRAP, so that the thread can resume as if there had been none. Returns false if the signal has another cause. */
  onTrap(tracee: Tracee): boolean;
  /** The bytes that a breakpoint at this address may be hiding. */
  originalAt(address: number): Uint8Array | undefined;
}

/** The ptrace handle of one real thread. The thread is stopped except while a method resumes it. */
export class Tracee {
  /** The real thread ID. It changes when a snapshot replaces the thread with a copy. */
  tid: number;
  readonly registers = new Registers();
  /** The register sets for PTRACE_GETREGSET and PTRACE_SETREGSET, as ranges of `registers`. */
  private readonly sets = REGISTERS.sets.map(({ kind, at, bytes }) => ({
    kind,
    range: new Iovec(addressOf(this.registers.bytes) + 8 * at, bytes),
  }));
  /** The signal of the current signal-delivery stop. */
  signal = 0;
  /** After exit: the exit code, or 128 plus the number of the fatal signal. */
  exitCode = 0;
  /** Signals that the program believes are blocked, but that stay unblocked in the real kernel. */
  alsoBlocked = 0n;
  /** After exit: the wait status (wait(2)). */
  status = 0;
  /** CPU ticks since the last system call. */
  ticks = 0;
  control: TraceeControl | null = null;
  traps: TrapHandler | null = null;
  private isDirty = false;
  /** Whether `registers` were read since the thread stopped. */
  private hasFreshRegisters = false;
  private hasExited = false;

  constructor(tid: number) {
    this.tid = tid;
  }

  /** Attaches to a running process, and stops it. */
  seize(): void {
    const options =
      PTRACE_O_TRACESYSGOOD |
      PTRACE_O_TRACEFORK |
      PTRACE_O_TRACEVFORK |
      PTRACE_O_TRACECLONE |
      PTRACE_O_TRACEEXEC |
      PTRACE_O_TRACESECCOMP |
      PTRACE_O_EXITKILL;
    if (Number(ptrace(PTRACE_SEIZE, this.tid, 0, options)) !== 0)
      throw new Error('ptrace is not permitted, so programs cannot be traced here');
    ptrace(PTRACE_INTERRUPT, this.tid, 0, 0);
    // The parent may have resumed before the child's `execve` finished.
    if (this.wait() === 'exec') this.resume('syscall');
  }

  /** Resumes the thread, optionally with a signal, and waits for its next stop. `until` selects PTRACE_CONT ('call') or PTRACE_SYSCALL ('syscall'). */
  resume(until: 'call' | 'syscall' = 'call', signal = 0): Stop {
    this.resumeWithoutWaiting(until, signal);
    return this.wait();
  }

  /** Runs the program's own code, like `resume`. Returns 'stop' if the thread runs long without a system call (`SPIN_CHECK_TICKS`). */
  run(signal = 0): Stop {
    return this.control === null ? this.runDirectly(signal) : this.control.run(this, signal);
  }

  runDirectly(signal: number): Stop {
    for (let stop = this.advance(PTRACE_CONT, signal); ; stop = this.waitForTick()) {
      while (this.handlesTrap(stop)) stop = this.advance(PTRACE_CONT, 0);
      if (stop !== null) return stop;
      if (SPIN_CHECK_TICKS.includes(++this.ticks)) ptrace(PTRACE_INTERRUPT, this.tid, 0, 0);
    }
  }

  /** Runs to the next entry or exit of a system call, past all other stops. Returns false if the thread has exited. */
  runToSyscall(): boolean {
    for (;;) {
      const stop = this.advance(PTRACE_SYSCALL, 0) ?? this.wait();
      if (stop === 'syscall' || stop === 'ended') return stop === 'syscall';
    }
  }

  /** Does the work of `resumeWithoutWaiting`, `waitForTick` and `readRegisters` in one batch. */
  private advance(request: number, signal: number): Stop | null {
    if (this.isDirty) this.addTransfer(PTRACE_SETREGSET);
    this.isDirty = false;
    batch.add(CALL.ptrace, request, this.tid, 0, signal);
    const wait = batch.add(CALL.wait4, this.tid, statusAt, __WALL, 0);
    this.addTransfer(PTRACE_GETREGSET);
    batch.run();
    const tid = batch.result(wait);
    if (tid === -EINTR) return null;
    const stop = this.onWaitResult(tid);
    this.hasFreshRegisters = true;
    return stop;
  }

  /** Executes one instruction. Returns null when done, or the stop that came first. */
  step(): Stop | null {
    return this.control === null ? this.stepDirectly() : this.control.step(this);
  }

  stepDirectly(): Stop | null {
    for (;;) {
      this.flushRegisters();
      ptrace(PTRACE_SINGLESTEP, this.tid, 0, 0);
      const stop = this.wait();
      // A CPU-time interruption came before the instruction, so step again.
      if (stop === 'stop' || (stop === 'signal' && this.signal === SIGXCPU)) continue;
      if (this.handlesTrap(stop)) continue;
      return stop === 'signal' && this.signal === SIGTRAP ? null : stop;
    }
  }

  private handlesTrap(stop: Stop | null): boolean {
    return stop === 'signal' && this.signal === SIGTRAP && this.traps?.onTrap(this) === true;
  }

  /** Resumes the thread without waiting for it. */
  resumeWithoutWaiting(until: 'call' | 'syscall' = 'call', signal = 0): void {
    this.flushRegisters();
    ptrace(until === 'call' ? PTRACE_CONT : PTRACE_SYSCALL, this.tid, 0, signal);
  }

  /** Waits for the next stop. */
  wait(): Stop {
    for (;;) {
      const stop = this.waitForTick();
      if (stop !== null) return stop;
    }
  }

  /** Waits for the next stop. Returns null if a CPU tick comes first. */
  private waitForTick(): Stop | null {
    const tid = waitpid(this.tid, statusAt, __WALL);
    return tid < 0 && wasInterrupted() ? null : this.onWaitResult(tid);
  }

  /** Checks for a stop without blocking. Returns null while the thread runs. */
  poll(): Stop | null {
    return this.onWaitResult(waitpid(this.tid, statusAt, __WALL | WNOHANG));
  }

  private onWaitResult(tid: number): Stop | null {
    if (tid === 0) return null;
    this.hasFreshRegisters = false;
    const stop = tid === this.tid ? this.decodeStatus(status[0]!) : 'ended';
    this.hasExited = stop === 'ended';
    if (stop === 'call') this.ticks = 0;
    return stop;
  }

  /** Waits for an exiting thread. If it stops instead, it is killed, so that nothing runs untraced. */
  waitForEnd(): void {
    if (this.hasExited) return;
    while (this.wait() !== 'ended') kill(this.tid, SIGKILL);
  }

  /** Replaces the `siginfo_t` of the signal that is about to be delivered. */
  describeSignal(info: Uint8Array): void {
    ptraceWith(PTRACE_SETSIGINFO, this.tid, 0, info);
  }

  /** The `siginfo_t` of the signal that is about to be delivered. */
  get signalInfo(): Buffer {
    ptraceWith(PTRACE_GETSIGINFO, this.tid, 0, message);
    return Buffer.from(message);
  }

  /** The `si_code` of the signal that is about to be delivered. */
  get signalCode(): number {
    return this.signalInfo.readInt32LE(8);
  }

  /** The message of the current ptrace event, such as the ID of a new thread. */
  get message(): number {
    ptraceWith(PTRACE_GETEVENTMSG, this.tid, 0, message);
    return message.readUInt32LE(0);
  }

  /** The floating-point and vector registers, up to 128 bits of each. */
  get vectorRegisters(): Buffer {
    const NT_PRFPREG = 2;
    const bytes = Buffer.allocUnsafeSlow(1024).fill(0);
    const range = new Iovec(addressOf(bytes), bytes.length);
    ptrace(PTRACE_GETREGSET, this.tid, NT_PRFPREG, range.address);
    return bytes;
  }

  /** Returns the registers, including pending changes. Reads them from the kernel if necessary. */
  readRegisters(): Registers {
    if (!this.isDirty && !this.hasFreshRegisters) this.transfer(PTRACE_GETREGSET);
    this.hasFreshRegisters = true;
    return this.registers;
  }

  /** Returns the registers for modification. They are written back when the thread resumes. */
  change(): Registers {
    this.isDirty = true;
    return this.registers;
  }

  /** At a system call entry, skips the call and sets its result. */
  answer(result: number): void {
    const registers = this.change();
    registers.set(REGISTERS.result, result);
    registers.set(REGISTERS.call, -1);
  }

  /** At a system call entry or exit, makes the thread restart the call with its current arguments when it resumes. */
  rewind(call: number): void {
    this.aim(this.registers.get(REGISTERS.counter) - PROCESSOR.instructions.call.length, call);
  }

  /** Cancels any current call, and sets the thread up to execute `call` through the system call instruction at `gadget`. */
  aim(gadget: number, call: number, ...args: readonly number[]): void {
    const registers = this.change();
    REGISTERS.goTo(registers, gadget);
    registers.set(REGISTERS.nextCall, call);
    registers.set(REGISTERS.call, -1);
    for (const [i, value] of args.entries()) registers.set(REGISTERS.arguments[i]!, value);
  }

  /**
   * Runs a system call in the thread, and returns its result. `gadget` is the address of a system call instruction in its memory. The thread must
   * not be stopped at a system call entry.
   */
  inject(gadget: number, call: number, ...args: readonly number[]): number {
    const before = savedRegisters.copy(this.readRegisters());
    this.aim(gadget, call, ...REGISTERS.arguments.map((_, i) => args[i] ?? 0));
    // The thread stops twice: at the call's entry and at its exit.
    if (!this.runToSyscall() || !this.runToSyscall())
      throw new Error('the program exited while tracing was being set up');
    const result = this.readRegisters().long(REGISTERS.result);
    this.change().copy(before);
    return result;
  }

  private flushRegisters(): void {
    if (this.isDirty) this.transfer(PTRACE_SETREGSET);
    this.isDirty = false;
  }

  private transfer(request: number): void {
    this.addTransfer(request);
    batch.run();
  }

  private addTransfer(request: number): void {
    const { sets } = this;
    for (let i = 0; i < sets.length; i++)
      batch.add(CALL.ptrace, request, this.tid, sets[i]!.kind, sets[i]!.range.address);
  }

  private decodeStatus(waitStatus: number): Stop {
    if ((waitStatus & 0xff) !== 0x7f) {
      this.status = waitStatus;
      const signal = waitStatus & 0x7f;
      this.exitCode = signal === 0 ? (waitStatus >> 8) & 0xff : 128 + signal;
      return 'ended';
    }
    this.signal = (waitStatus >> 8) & 0xff;
    if (this.signal === (SIGTRAP | 0x80)) return 'syscall';
    const event = EVENTS[waitStatus >> 16] ?? 'signal';
    // Discard pending register changes: after an exec by any thread, the new program has its own registers.
    if (event === 'exec') this.isDirty = false;
    return event;
  }
}

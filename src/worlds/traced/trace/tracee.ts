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

const PTRACE_O_TRACESYSGOOD = 1; // marks their stops
const PTRACE_O_TRACEFORK = 2;
const PTRACE_O_TRACEVFORK = 4;
const PTRACE_O_TRACECLONE = 8;
const PTRACE_O_TRACEEXEC = 0x10;
const PTRACE_O_TRACESECCOMP = 0x80;
/** Everything that is traced ends with this process, however that ends. */
const PTRACE_O_EXITKILL = 0x100000;

export const __WALL = 0x40000000;

const WNOHANG = 1;
const EINTR = 4;

const SIGKILL = 9;
export const SIGTRAP = 5;
/** Sent to a process with each second of processor time that it has used; programs never see it. */
export const SIGXCPU = 24;

export type Stop =
  /** At the beginning of a system call that the filter reports. */
  | 'call'
  /** At the end of one, or at any end when it was asked for. */
  | 'syscall'
  | 'fork'
  | 'vfork'
  | 'clone'
  | 'exec'
  /** Asked to stop, or new. */
  | 'stop'
  /** It is to get a signal. */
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

/** A thread that has run for this many ticks (`cpu-ticks.ts`) without a system call is stopped, since it may be spinning. */
const CHECKED_AT: readonly number[] = [4, 24];

const PLACES = PROCESSOR.registers;

const status = new Int32Array(new ArrayBuffer(128));
const statusAt = addressOf(status);
const batch = new CallBatch();
const message = Buffer.allocUnsafeSlow(128);

/** The registers of the thread into which a call is being injected. */
const injected = new Registers();

/** One thread of a traced program. Unless it runs within a call of `resume`, it is stopped. */
export class Tracee {
  /** Changes when a snapshot replaces the thread by a copy. */
  tid: number;
  readonly registers = new Registers();
  /** The parts of `registers` that the kernel gives and takes. */
  private readonly sets = PLACES.sets.map(({ kind, at, bytes }) => ({
    kind,
    range: new Iovec(addressOf(this.registers.bytes) + 8 * at, bytes),
  }));
  /** With `signal`: which. */
  signal = 0;
  /** Once ended: its exit code, or the number of the signal that ended it plus 128. */
  exitCode = 0;
  /** Signals that it blocks as far as its program knows, and that the kernel must let through. */
  alsoBlocked = 0n;
  /** How it ended, as the kernel says it (wait(2)). */
  status = 0;
  /** Ticks of CPU time since its last system call. */
  ticks = 0;
  private changed = false;
  /** Whether `registers` were read since it stopped. */
  private isRead = false;
  private isOver = false;

  constructor(tid: number) {
    this.tid = tid;
  }

  /** Takes hold of a process that runs, and stops it. */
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
      throw new Error('ptrace is refused: another program can not be traced here');
    ptrace(PTRACE_INTERRUPT, this.tid, 0, 0);
    // Its parent may have gone on before its `execve` was over.
    if (this.wait() === 'exec') this.resume('syscall');
  }

  /** Lets it go on until it stops again, with a signal if there is one. `until`: at the next call that is reported, or at any end of one. */
  resume(until: 'call' | 'syscall' = 'call', signal = 0): Stop {
    this.letGo(until, signal);
    return this.wait();
  }

  /** Runs the program's own code, like `resume`. Returns `stop` if that takes long. */
  run(signal = 0): Stop {
    for (let stop = this.advance(PTRACE_CONT, signal); ; stop = this.waitForTick()) {
      if (stop !== null) return stop;
      if (CHECKED_AT.includes(++this.ticks)) ptrace(PTRACE_INTERRUPT, this.tid, 0, 0);
    }
  }

  /** Lets it run to the next entry or exit of a system call, past all other stops. Returns false if it has ended. */
  runToSyscall(): boolean {
    for (;;) {
      const stop = this.advance(PTRACE_SYSCALL, 0) ?? this.wait();
      if (stop === 'syscall' || stop === 'ended') return stop === 'syscall';
    }
  }

  /** Does the work of `letGo`, `waitForTick` and `look` in one batch. */
  private advance(request: number, signal: number): Stop | null {
    if (this.changed) this.addTransfer(PTRACE_SETREGSET);
    this.changed = false;
    batch.add(CALL.ptrace, request, this.tid, 0, signal);
    const wait = batch.add(CALL.wait4, this.tid, statusAt, __WALL, 0);
    this.addTransfer(PTRACE_GETREGSET);
    batch.run();
    const tid = batch.result(wait);
    if (tid === -EINTR) return null;
    const stop = this.found(tid);
    this.isRead = true;
    return stop;
  }

  /** Lets it go on for one instruction. Gives null once that is done, or what stopped it before. */
  step(): Stop | null {
    this.putChanges();
    for (;;) {
      ptrace(PTRACE_SINGLESTEP, this.tid, 0, 0);
      const stop = this.wait();
      // After an interruption for its CPU time, the instruction is still to come.
      if (stop === 'stop' || (stop === 'signal' && this.signal === SIGXCPU)) continue;
      return stop === 'signal' && this.signal === SIGTRAP ? null : stop;
    }
  }

  /** Lets it go on without waiting for it. */
  letGo(until: 'call' | 'syscall' = 'call', signal = 0): void {
    this.putChanges();
    ptrace(until === 'call' ? PTRACE_CONT : PTRACE_SYSCALL, this.tid, 0, signal);
  }

  /** Waits until it has stopped. */
  wait(): Stop {
    for (;;) {
      const stop = this.waitForTick();
      if (stop !== null) return stop;
    }
  }

  /** Waits until it has stopped, or until the next tick of CPU time: then null. */
  private waitForTick(): Stop | null {
    const tid = waitpid(this.tid, statusAt, __WALL);
    return tid < 0 && wasInterrupted() ? null : this.found(tid);
  }

  /** Looks whether it has stopped: null while it runs. */
  poll(): Stop | null {
    return this.found(waitpid(this.tid, statusAt, __WALL | WNOHANG));
  }

  private found(tid: number): Stop | null {
    if (tid === 0) return null;
    this.isRead = false;
    const stop = tid === this.tid ? this.read(status[0]!) : 'ended';
    this.isOver = stop === 'ended';
    if (stop === 'call') this.ticks = 0;
    return stop;
  }

  /** It ends: waits until it has. Should it go on instead, it is killed: nothing runs without being traced. */
  waitForEnd(): void {
    if (this.isOver) return;
    while (this.wait() !== 'ended') kill(this.tid, SIGKILL);
  }

  /** Changes what the program gets to know of the signal that it is to get now (`siginfo_t`). */
  describeSignal(info: Uint8Array): void {
    ptraceWith(PTRACE_SETSIGINFO, this.tid, 0, info);
  }

  /** Why it is to get its signal (`si_code` of `siginfo_t`). */
  get signalCode(): number {
    ptraceWith(PTRACE_GETSIGINFO, this.tid, 0, message);
    return message.readInt32LE(8);
  }

  /** The number that comes with an event of the kernel: that of a new thread. */
  get message(): number {
    ptraceWith(PTRACE_GETEVENTMSG, this.tid, 0, message);
    return message.readUInt32LE(0);
  }

  /** Its floating-point and vector registers, up to 128 bits of each. */
  get vectorRegisters(): Buffer {
    const NT_PRFPREG = 2;
    const bytes = Buffer.allocUnsafeSlow(1024).fill(0);
    const range = new Iovec(addressOf(bytes), bytes.length);
    ptrace(PTRACE_GETREGSET, this.tid, NT_PRFPREG, range.address);
    return bytes;
  }

  /** Its registers, with what was changed there. */
  look(): Registers {
    if (!this.changed && !this.isRead) this.transfer(PTRACE_GETREGSET);
    this.isRead = true;
    return this.registers;
  }

  /** Its registers, for changes that hold when it goes on. */
  change(): Registers {
    this.changed = true;
    return this.registers;
  }

  /** At the beginning of a call: it is not made, and has this result. */
  answer(result: number): void {
    const registers = this.change();
    registers.set(PLACES.result, result);
    registers.set(PLACES.call, -1);
  }

  /** At the beginning or the end of a call, whose arguments it has: once it goes on, it makes this call from the beginning. */
  rewind(call: number): void {
    this.aim(this.registers.get(PLACES.counter) - PROCESSOR.instructions.call.length, call);
  }

  /** Once it goes on, it makes a call by the instruction at `gadget`, with these first arguments, and not the one at which it may stand. */
  aim(gadget: number, call: number, ...args: readonly number[]): void {
    const registers = this.change();
    PLACES.goTo(registers, gadget);
    registers.set(PLACES.nextCall, call);
    registers.set(PLACES.call, -1);
    for (const [i, value] of args.entries()) registers.set(PLACES.arguments[i]!, value);
  }

  /**
   * Has it make a call of ours, and gives the result. `gadget`: where the instruction for a system call stands in its memory. It must not stand at the
   * beginning of a call of its own.
   */
  inject(gadget: number, call: number, ...args: readonly number[]): number {
    const before = injected.copy(this.look());
    this.aim(gadget, call, ...PLACES.arguments.map((_, i) => args[i] ?? 0));
    // It stops at the entry of the call, and at its exit.
    if (!this.runToSyscall() || !this.runToSyscall())
      throw new Error('the program ended while it was prepared');
    const result = this.look().long(PLACES.result);
    this.change().copy(before);
    return result;
  }

  private putChanges(): void {
    if (this.changed) this.transfer(PTRACE_SETREGSET);
    this.changed = false;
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

  private read(state: number): Stop {
    if ((state & 0xff) !== 0x7f) {
      this.status = state;
      const signal = state & 0x7f;
      this.exitCode = signal === 0 ? (state >> 8) & 0xff : 128 + signal;
      return 'ended';
    }
    this.signal = (state >> 8) & 0xff;
    if (this.signal === (SIGTRAP | 0x80)) return 'syscall';
    const event = EVENTS[state >> 16] ?? 'signal';
    // Another program begins with registers of its own, also where another thread has started it.
    if (event === 'exec') this.changed = false;
    return event;
  }
}

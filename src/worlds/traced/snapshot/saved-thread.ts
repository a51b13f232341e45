import { readFileSync } from 'node:fs';
import type { LinuxThread } from '../kernel/thread.ts';
import { ptraceWith, robustListOf } from '../trace/libc.ts';
import { iovecOf } from '../trace/system-calls.ts';
import type { Injector } from './injector.ts';

const PTRACE_GETREGSET = 0x4204;
const PTRACE_SETREGSET = 0x4205;
const PTRACE_GETSIGMASK = 0x420a;
const PTRACE_SETSIGMASK = 0x420b;
const PTRACE_GET_SYSCALL_INFO = 0x420e;
const PTRACE_SYSCALL_INFO_SECCOMP = 3;
const NT_PRSTATUS = 1;
const NT_X86_XSTATE = 0x202;
const PR_SET_NAME = 15;
const SS_ONSTACK = 1;
const SS_DISABLE = 2;

/** The size of a `stack_t`, and the offset of its flags. */
const STACK_BYTES = 24;
const STACK_FLAGS = 8;
const ROBUST_HEAD_BYTES = 24;
const MASK_BYTES = 8;

/** SIGCHLD and SIGXCPU, as bits of a signal set. Programs never receive them from the real kernel, so a copy may lose them. */
const HIDDEN_SIGNALS = (1n << 16n) | (1n << 23n);

const buffer = Buffer.allocUnsafeSlow(1 << 15);

/** The state that the real kernel keeps for one thread, and that `fork` does not copy. */
export class SavedThread {
  readonly thread: LinuxThread;
  readonly name: string;
  private readonly general: Buffer;
  private readonly vector: Buffer;
  private readonly mask: Buffer;
  private readonly robustList: number;
  private readonly isAtSeccompStop: boolean;
  private signalStack: Buffer | null = null;

  /** Reads the state of a thread without changing it. Throws if it has a pending signal. */
  constructor(thread: LinuxThread) {
    const { tid } = thread.tracee;
    this.thread = thread;
    const status = readFileSync(`/proc/${tid}/status`, 'latin1');
    for (const [, pending] of status.matchAll(/^(?:SigPnd|ShdPnd):\s*(\w+)/gm))
      if ((BigInt(`0x${pending}`) & ~HIDDEN_SIGNALS) !== 0n) throw new Error('a signal is pending');
    this.name = readFileSync(`/proc/${tid}/comm`, 'latin1').slice(0, -1);
    this.general = registerSet(tid, NT_PRSTATUS);
    this.vector = registerSet(tid, NT_X86_XSTATE);
    request(PTRACE_GETSIGMASK, tid, MASK_BYTES, buffer);
    this.mask = Buffer.from(buffer.subarray(0, MASK_BYTES));
    request(PTRACE_GET_SYSCALL_INFO, tid, 128, buffer);
    this.isAtSeccompStop = buffer[0] === PTRACE_SYSCALL_INFO_SECCOMP;
    this.robustList = robustListOf(tid);
  }

  /** Reads the alternate signal stack, which requires a system call in the thread itself. The thread cannot continue afterwards. */
  finish(original: Injector): void {
    if (this.isAtSeccompStop) original.skipCall();
    original.call('sigaltstack', 0, original.page.put(Buffer.alloc(STACK_BYTES)));
    const stack = Buffer.from(original.page.get(STACK_BYTES));
    const flags = stack.readInt32LE(STACK_FLAGS);
    stack.writeInt32LE(flags & ~SS_ONSTACK, STACK_FLAGS);
    this.signalStack = (flags & SS_DISABLE) === 0 ? stack : null;
  }

  /** Applies the saved state to a new thread. `leader` is the main thread, from which the new thread inherited its name. */
  restore(copy: Injector, leader: SavedThread): void {
    const { tid, page } = copy;
    const { clearChildTid } = this.thread;
    if (this === leader && clearChildTid !== 0) copy.call('set_tid_address', clearChildTid);
    if (this.robustList !== 0) copy.call('set_robust_list', this.robustList, ROBUST_HEAD_BYTES);
    if (this.name !== leader.name)
      copy.call('prctl', PR_SET_NAME, page.put(Buffer.from(`${this.name}\0`, 'latin1')));
    // A forked process inherits its signal stack, and a new thread has none.
    if (this !== leader && this.signalStack !== null) copy.call('sigaltstack', page.put(this.signalStack), 0);
    if (this.isAtSeccompStop) copy.enterCall();
    setRegisterSet(tid, NT_PRSTATUS, this.general);
    setRegisterSet(tid, NT_X86_XSTATE, this.vector);
    setMask(tid, this.mask);
  }
}

/** Blocks all signals of a stopped thread, and makes it crash instead of running if something continues it. */
export function disarm(tid: number): void {
  const RIP = 16;
  const registers = registerSet(tid, NT_PRSTATUS);
  registers.writeBigUInt64LE(0n, 8 * RIP);
  setRegisterSet(tid, NT_PRSTATUS, registers);
  setMask(tid, Buffer.alloc(MASK_BYTES, 0xff));
}

function registerSet(tid: number, kind: number): Buffer {
  const range = iovecOf(buffer, buffer.length);
  request(PTRACE_GETREGSET, tid, kind, range);
  // The kernel has stored the length in the iovec.
  return Buffer.from(buffer.subarray(0, range.readUInt32LE(8)));
}

function setRegisterSet(tid: number, kind: number, bytes: Buffer): void {
  request(PTRACE_SETREGSET, tid, kind, iovecOf(buffer, bytes.copy(buffer)));
}

function setMask(tid: number, mask: Buffer): void {
  mask.copy(buffer);
  request(PTRACE_SETSIGMASK, tid, MASK_BYTES, buffer);
}

function request(number: number, tid: number, address: number, data: Uint8Array): void {
  if (Number(ptraceWith(number, tid, address, data)) < 0)
    throw new Error(`ptrace request 0x${number.toString(16)} failed for thread ${tid}`);
}

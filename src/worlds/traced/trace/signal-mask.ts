import { PROCESSOR } from '../processors/this-processor.ts';
import { CALL } from './calls.ts';
import { ptraceWith, readMemory, writeMemory } from './libc.ts';
import { SIGTRAP, SIGXCPU, type Tracee } from './tracee.ts';

const SIGSYS = 31;

const REGISTERS = PROCESSOR.registers;

// Requests of ptrace(2).
const PTRACE_GETSIGMASK = 0x420a;
const PTRACE_SETSIGMASK = 0x420b;
const MASK_BYTES = 8;

const SIG_BLOCK = 0;
const SIG_UNBLOCK = 1;
const SIG_SETMASK = 2;

/**
 * Signals that must never be blocked in the real kernel. SIGXCPU interrupts a thread that makes no system calls, so that the run cannot hang.
 * SIGSYS comes from the seccomp filter, and would kill the program if it were blocked. A breakpoint or a single step would unblock SIGTRAP, and
 * reset its handler. `Tracee.alsoBlocked` records whether the program blocks them.
 */
const NEVER_BLOCKED = [SIGXCPU, SIGSYS, SIGTRAP].reduce(
  (all, signal) => all | (1n << BigInt(signal - 1)),
  0n,
);

const EINVAL = -22;
const EFAULT = -14;

const mask = Buffer.allocUnsafeSlow(128);

/** The signal mask of a stopped thread, as the program sees it. */
export function blockedBy({ tid, alsoBlocked }: Tracee): bigint {
  ptraceWith(PTRACE_GETSIGMASK, tid, MASK_BYTES, mask);
  return mask.readBigUInt64LE(0) | alsoBlocked;
}

/** Emulates rt_sigprocmask(2) after the filter has trapped it with SIGSYS. Returns false if the signal has another cause. */
export function changeMask(tracee: Tracee): boolean {
  if (tracee.signal !== SIGSYS || tracee.readRegisters().int(REGISTERS.nextCall) !== CALL.rt_sigprocmask)
    return false;
  const registers = tracee.change();
  const argument = (i: number) => registers.get(REGISTERS.arguments[i]!);
  const [how, set, old] = [registers.int(REGISTERS.arguments[0]!), argument(1), argument(2)];
  if (argument(3) !== MASK_BYTES) {
    registers.set(REGISTERS.result, EINVAL);
    return true;
  }
  const before = blockedBy(tracee);
  const setBytes =
    set === 0 ? Buffer.alloc(MASK_BYTES) : Buffer.from(readMemory(tracee.tid, set, MASK_BYTES));
  if (setBytes.length < MASK_BYTES) {
    registers.set(REGISTERS.result, EFAULT);
    return true;
  }
  const signals = setBytes.readBigUInt64LE(0);
  const after = { [SIG_BLOCK]: before | signals, [SIG_UNBLOCK]: before & ~signals, [SIG_SETMASK]: signals }[
    how
  ];
  if (set !== 0 && after !== undefined) {
    tracee.alsoBlocked = after & NEVER_BLOCKED;
    mask.writeBigUInt64LE(after & ~NEVER_BLOCKED, 0);
    ptraceWith(PTRACE_SETSIGMASK, tracee.tid, MASK_BYTES, mask);
  }
  let result = set !== 0 && after === undefined ? EINVAL : 0;
  if (result === 0 && old !== 0) {
    mask.writeBigUInt64LE(before, 0);
    if (!writeMemory(tracee.tid, old, mask.subarray(0, MASK_BYTES))) result = EFAULT;
  }
  registers.set(REGISTERS.result, result);
  return true;
}

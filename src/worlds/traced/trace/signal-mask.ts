import { PROCESSOR } from '../processors/this-processor.ts';
import { CALL } from './calls.ts';
import { ptraceWith, readMemory, writeMemory } from './libc.ts';
import { SIGXCPU, type Tracee } from './tracee.ts';

const SIGSYS = 31;

const PLACES = PROCESSOR.registers;

// Requests of ptrace(2).
const PTRACE_GETSIGMASK = 0x420a;
const PTRACE_SETSIGMASK = 0x420b;
const BYTES = 8;

const SIG_BLOCK = 0;
const SIG_UNBLOCK = 1;
const SIG_SETMASK = 2;

/**
 * Signals that the real kernel must always let through: SIGXCPU, which interrupts a thread that makes no calls and may wait for another one, so that the run doesn't stand still; and
 * SIGSYS, which the filter sends and which would end the program if it were blocked. Where a program blocks them, `Tracee.alsoBlocked` notes that.
 */
const NEVER_BLOCKED = (1n << BigInt(SIGXCPU - 1)) | (1n << BigInt(SIGSYS - 1));

const EINVAL = -22;
const EFAULT = -14;

const mask = Buffer.allocUnsafeSlow(128);

/** The signals that a stopped thread blocks. */
export function blockedBy({ tid, alsoBlocked }: Tracee): bigint {
  ptraceWith(PTRACE_GETSIGMASK, tid, BYTES, mask);
  return mask.readBigUInt64LE(0) | alsoBlocked;
}

/** A thread stands behind a call that blocks signals (rt_sigprocmask(2)), which the filter refuses by SIGSYS: does it in its place. False: the signal has another reason. */
export function changeMask(tracee: Tracee): boolean {
  if (tracee.signal !== SIGSYS || tracee.look().int(PLACES.nextCall) !== CALL.rt_sigprocmask) return false;
  const registers = tracee.change();
  const argument = (i: number) => registers.get(PLACES.arguments[i]!);
  const [how, set, old] = [registers.int(PLACES.arguments[0]!), argument(1), argument(2)];
  if (argument(3) !== BYTES) {
    registers.set(PLACES.result, EINVAL);
    return true;
  }
  const before = blockedBy(tracee);
  const given = set === 0 ? Buffer.alloc(BYTES) : Buffer.from(readMemory(tracee.tid, set, BYTES));
  if (given.length < BYTES) {
    registers.set(PLACES.result, EFAULT);
    return true;
  }
  const signals = given.readBigUInt64LE(0);
  const after = { [SIG_BLOCK]: before | signals, [SIG_UNBLOCK]: before & ~signals, [SIG_SETMASK]: signals }[
    how
  ];
  if (set !== 0 && after !== undefined) {
    tracee.alsoBlocked = after & NEVER_BLOCKED;
    mask.writeBigUInt64LE(after & ~NEVER_BLOCKED, 0);
    ptraceWith(PTRACE_SETSIGMASK, tracee.tid, BYTES, mask);
  }
  let result = set !== 0 && after === undefined ? EINVAL : 0;
  if (result === 0 && old !== 0) {
    mask.writeBigUInt64LE(before, 0);
    if (!writeMemory(tracee.tid, old, mask.subarray(0, BYTES))) result = EFAULT;
  }
  registers.set(PLACES.result, result);
  return true;
}

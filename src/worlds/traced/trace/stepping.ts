import type { Exclusives } from '../processors/processor.ts';
import { PROCESSOR } from '../processors/this-processor.ts';
import { readMemory, writeMemory } from './libc.ts';
import { SIGTRAP, type Stop, type Tracee } from './tracee.ts';

const { counter } = PROCESSOR.registers;

/** The maximum distance in bytes from a load-exclusive to its store-exclusive. Arm guarantees no progress beyond that. */
const LONGEST_ATOMIC = 128;

/** Single-steps a thread, counting an atomic sequence as one instruction. Returns null when done, or the stop that came first. */
export function step(tracee: Tracee, instructions: number): Stop | null {
  const { exclusives } = PROCESSOR.stepping;
  for (let done = 0; done < instructions; done++) {
    const isAtomic = exclusives !== null && isAtLoad(tracee, exclusives);
    const stop = isAtomic ? stepAtomically(tracee, exclusives) : tracee.step();
    if (stop !== null) return stop;
  }
  return null;
}

/** Reads `length` bytes at the thread's program counter. Returns null if they are not mapped. */
export function codeAt(tracee: Tracee, length: number): Buffer | null {
  const address = tracee.readRegisters().get(counter);
  const bytes = readMemory(tracee.tid, address, length);
  if (bytes.length < length) return null;
  bytes.set(tracee.traps?.originalAt(address) ?? []);
  return bytes;
}

function isAtLoad(tracee: Tracee, { length, isLoad }: Exclusives): boolean {
  const instruction = codeAt(tracee, length);
  return instruction !== null && isLoad(instruction);
}

/**
 * Steps from a load-exclusive to its store-exclusive, and emulates the store. Under single-stepping the store would always fail,
 * which would look like a spin loop.
 */
function stepAtomically(tracee: Tracee, { length, storeOf }: Exclusives): Stop | null {
  const begin = tracee.readRegisters().get(counter);
  for (let at = begin; ;) {
    const stop = tracee.step();
    if (stop !== null) return stop;
    const next = tracee.readRegisters().get(counter);
    // The thread has left the sequence or is retrying it.
    if (next <= at || next > begin + LONGEST_ATOMIC) return null;
    at = next;
    const instruction = codeAt(tracee, length);
    const store = instruction === null ? null : storeOf(instruction, tracee.readRegisters());
    if (store === null) continue;
    // If the memory is not writable, the next step raises the fault.
    if (!writeMemory(tracee.tid, store.address, store.bytes)) return null;
    const registers = tracee.change();
    if (store.status !== null) registers.set(store.status, 0);
    registers.set(counter, at + length);
    return null;
  }
}

/**
 * Swallows a SIGTRAP left over from single-stepping, and returns false for any other signal. There are two cases:
 *
 * - A program saved its flags while being stepped, and has now restored the trap flag. The flag is cleared here.
 * - The kernel reports a step late if the filter trapped the stepped call with SIGSYS.
 */
export function endStepping(tracee: Tracee): boolean {
  const { overCall, flag } = PROCESSOR.stepping;
  if (tracee.signal !== SIGTRAP) return false;
  if (tracee.signalCode === overCall) return true;
  if (flag === null) return false;
  const flags = tracee.readRegisters().get(flag.register);
  if ((flags & flag.bit) === 0) return false;
  tracee.change().set(flag.register, flags - flag.bit);
  return true;
}

import type { Exclusives } from '../processors/processor.ts';
import { PROCESSOR } from '../processors/this-processor.ts';
import { readMemory, writeMemory } from './libc.ts';
import { SIGTRAP, type Stop, type Tracee } from './tracee.ts';

const { counter } = PROCESSOR.registers;

/** Bytes from the load of an atomic operation to its store, at most: Arm promises no success beyond. */
const LONGEST_ATOMIC = 128;

/** Lets a thread go on for so many instructions, of which an atomic operation is one. Gives null once they are done, or what stopped it before that. */
export function step(tracee: Tracee, instructions: number): Stop | null {
  const { exclusives } = PROCESSOR.stepping;
  for (let done = 0; done < instructions; done++) {
    const isAtomic = exclusives !== null && isAtLoad(tracee, exclusives);
    const stop = isAtomic ? stepAtomically(tracee, exclusives) : tracee.step();
    if (stop !== null) return stop;
  }
  return null;
}

/** So many bytes of the code at which a thread stands; null where there is none. */
export function codeAt(tracee: Tracee, length: number): Buffer | null {
  const bytes = readMemory(tracee.tid, tracee.look().get(counter), length);
  return bytes.length === length ? bytes : null;
}

function isAtLoad(tracee: Tracee, { length, isLoad }: Exclusives): boolean {
  const instruction = codeAt(tracee, length);
  return instruction !== null && isLoad(instruction);
}

/** Goes from a load to its store, and makes that in the thread's place: it would fail for ever, and the thread would seem to wait in a loop. No other thread runs meanwhile. */
function stepAtomically(tracee: Tracee, { length, storeOf }: Exclusives): Stop | null {
  const begin = tracee.look().get(counter);
  for (let at = begin; ; ) {
    const stop = tracee.step();
    if (stop !== null) return stop;
    const next = tracee.look().get(counter);
    // It has given up, or tries anew.
    if (next <= at || next > begin + LONGEST_ATOMIC) return null;
    at = next;
    const instruction = codeAt(tracee, length);
    const store = instruction === null ? null : storeOf(instruction, tracee.look());
    if (store === null) continue;
    // Where it may not write, its next step ends in the fault.
    if (!writeMemory(tracee.tid, store.address, store.bytes)) return null;
    const registers = tracee.change();
    if (store.status !== null) registers.set(store.status, 0);
    registers.set(counter, at + length);
    return null;
  }
}

/**
 * A program that saves the flags while it goes on step by step, and restores them later, goes on so by itself, which the processor reports after each instruction. Ends that;
 * false: the signal has another reason. A step over a call that the filter refuses by SIGSYS is reported late, when the thread is no longer stepped: that is passed over, too.
 */
export function endStepping(tracee: Tracee): boolean {
  const { overCall, flag } = PROCESSOR.stepping;
  if (tracee.signal !== SIGTRAP) return false;
  if (tracee.signalCode === overCall) return true;
  if (flag === null) return false;
  const flags = tracee.look().get(flag.register);
  if ((flags & flag.bit) === 0) return false;
  tracee.change().set(flag.register, flags - flag.bit);
  return true;
}

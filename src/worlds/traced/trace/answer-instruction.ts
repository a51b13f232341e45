import type { Instruction } from '../processors/processor.ts';
import { PROCESSOR } from '../processors/this-processor.ts';
import type { SharedPage } from './clock-page.ts';
import { readMemory } from './libc.ts';
import type { Tracee } from './tracee.ts';

const SIGILL = 4;
const SIGSEGV = 11;

/** The virtual duration of one counter read, in ns. */
const READ_NANOS = 10;

/** The number of bytes needed to identify an instruction that the kernel traps. */
const MAX_INSTRUCTION_BYTES = 4;

const { counter } = PROCESSOR.registers;

/** The per-process state for emulating instructions that read time or randomness. */
export interface InstructionContext {
  readonly page: SharedPage;
  /** The patched instructions, by address. */
  readonly instructions: ReadonlyMap<number, Instruction>;
  /** Whether the program has requested SIGSEGV for reads of the timestamp counter. */
  readonly isTscDisabled: boolean;
  randomNumber(): number;
}

/**
 * Emulates the trapped instruction at which a thread has stopped. Patched instructions raise SIGILL. Unpatched reads of the timestamp counter
 * raise SIGSEGV through PR_SET_TSC (on arm64 since Linux 6.12). Returns false if the signal has another cause.
 */
export function answerInstruction(tracee: Tracee, context: InstructionContext): boolean {
  if (tracee.signal !== SIGILL && tracee.signal !== SIGSEGV) return false;
  const at = tracee.readRegisters().get(counter);
  const instruction =
    tracee.signal === SIGILL
      ? context.instructions.get(at)
      : PROCESSOR.instructions.refused(readMemory(tracee.tid, at, MAX_INSTRUCTION_BYTES));
  if (instruction === undefined || instruction.kind === 'pause') return false;
  if (context.isTscDisabled && instruction.kind === 'ticks') {
    tracee.signal = SIGSEGV;
    return false;
  }
  const registers = tracee.change();
  if (instruction.kind === 'random') instruction.answer(registers, () => context.randomNumber());
  else if (instruction.kind === 'identity') instruction.answer(registers);
  else {
    context.page.monotonic += READ_NANOS;
    instruction.answer(registers, context.page.monotonic);
  }
  registers.set(counter, at + instruction.length);
  return true;
}

/** Skips a patched pause instruction of a known spin loop. Returns false if the signal has another cause. */
export function skipPause(tracee: Tracee, { instructions }: InstructionContext): boolean {
  if (tracee.signal !== SIGILL) return false;
  const at = tracee.readRegisters().get(counter);
  const instruction = instructions.get(at);
  if (instruction?.kind !== 'pause') return false;
  tracee.change().set(counter, at + instruction.length);
  return true;
}

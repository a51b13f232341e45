import type { Instruction } from '../processors/processor.ts';
import { PROCESSOR } from '../processors/this-processor.ts';
import type { SharedPage } from './clock-page.ts';
import { readMemory } from './libc.ts';
import type { Tracee } from './tracee.ts';

const SIGILL = 4;
const SIGSEGV = 11;

/** Time that one reading takes, ns. */
const LOOK = 10;

/** Bytes that identify an instruction which the kernel refuses. */
const LONGEST = 4;

const { counter } = PROCESSOR.registers;

/** The time and the chance that a program gets in the place of the processor's own. */
export interface Answers {
  readonly page: SharedPage;
  /** Instructions that were taken over, by their addresses. */
  readonly instructions: ReadonlyMap<number, Instruction>;
  /** The program wants SIGSEGV where it reads the time-stamp counter. */
  readonly refusesTicks: boolean;
  chance(): number;
}

/**
 * A thread stands at an instruction that asks the processor for the time or for chance: answers it. The time-stamp counter is also refused by
 * the kernel (PR_SET_TSC; on arm64 since Linux 6.12), which ends programs unless somebody answers. False: the signal has another reason.
 */
export function answerInstruction(tracee: Tracee, answers: Answers): boolean {
  if (tracee.signal !== SIGILL && tracee.signal !== SIGSEGV) return false;
  const at = tracee.look().get(counter);
  const instruction =
    tracee.signal === SIGILL
      ? answers.instructions.get(at)
      : PROCESSOR.instructions.refused(readMemory(tracee.tid, at, LONGEST));
  if (instruction === undefined || instruction.kind === 'pause') return false;
  if (answers.refusesTicks && instruction.kind === 'ticks') {
    tracee.signal = SIGSEGV;
    return false;
  }
  const registers = tracee.change();
  if (instruction.kind === 'chance') instruction.answer(registers, () => answers.chance());
  else if (instruction.kind === 'identity') instruction.answer(registers);
  else {
    answers.page.monotonic += LOOK;
    instruction.answer(registers, answers.page.monotonic);
  }
  registers.set(counter, at + instruction.length);
  return true;
}

/** A thread has come to a pause at which others were seen to wait in a loop: it goes on behind that. */
export function skipPause(tracee: Tracee, { instructions }: Answers): boolean {
  if (tracee.signal !== SIGILL) return false;
  const at = tracee.look().get(counter);
  const instruction = instructions.get(at);
  if (instruction?.kind !== 'pause') return false;
  tracee.change().set(counter, at + instruction.length);
  return true;
}

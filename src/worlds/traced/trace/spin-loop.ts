import { Registers } from '../processors/registers.ts';
import { PROCESSOR } from '../processors/this-processor.ts';
import { codeAt, step } from './stepping.ts';
import type { Stop, Tracee } from './tracee.ts';

const { instructions, registers } = PROCESSOR;

/** Instructions that are followed to see whether a thread comes back to where it was. */
const MAX_STEPS = 4_096;

/** Enough for the usual spin loops. A step is a ptrace stop, and most threads that are examined do not spin. */
export const FEW_STEPS = 128;

/** How far to follow a thread that has run for this many ticks of CPU time, so that a thread that computes is hardly slowed down. */
export function stepsAfter(ticks: number): number {
  return Math.min(MAX_STEPS, (1 + ticks) * 2 * FEW_STEPS);
}

/** Rounds with the same registers after which nothing is taken to change in a loop: a counter in memory would show in the flags by then. */
export const ROUNDS = 8;

/** A thread does the same again and again, and will until another one changes what it looks at. */
export interface SpinLoop {
  /** The address of its only pause, the instruction by which it lets the processor know that it waits; null where it has none, or several. */
  readonly pause: number | null;
}

/**
 * Looks whether a thread that makes no calls waits in such a loop. Leaves it at a place of the loop that is the same in each run. Null: it computes something. A `Stop`: something
 * else has stopped it meanwhile.
 */
export function followLoop(tracee: Tracee, maxSteps = MAX_STEPS): SpinLoop | Stop | null {
  let before = registersOf(tracee);
  let length = 0;
  // Brent 1980: what it is compared with is taken anew after twice as many steps each time.
  for (let steps = 1, kept = 0; length === 0; steps++) {
    const stop = step(tracee, 1);
    if (stop !== null) return stop;
    if (steps === maxSteps) return null;
    if (areAlike(tracee.look(), before)) length = steps - kept;
    else if ((steps & (steps - 1)) === 0) {
      before = registersOf(tracee);
      kept = steps;
    }
  }
  const round: Registers[] = [];
  const pauses: Registers[] = [];
  const { vectorRegisters } = tracee;
  for (let steps = 0; steps < ROUNDS * length; steps++) {
    const code = codeAt(tracee, instructions.pause.length);
    const isPause = code !== null && instructions.isPause(code);
    const stop = step(tracee, 1);
    if (stop !== null) return stop;
    const first = round[steps % length];
    if (first !== undefined) {
      if (!areAlike(tracee.look(), first)) return null;
      continue;
    }
    const now = registersOf(tracee);
    round.push(now);
    if (isPause) pauses.push(now);
  }
  // A loop over floating-point numbers may change no other register.
  if (!tracee.vectorRegisters.equals(vectorRegisters)) return null;
  const pause = pauses.length === 1 ? pauses[0]! : null;
  const place = pause ?? round.reduce((a, b) => (a.bytes.compare(b.bytes) < 0 ? a : b));
  for (let steps = 0; steps < length && !areAlike(tracee.look(), place); steps++) {
    const stop = step(tracee, 1);
    if (stop !== null) return stop;
  }
  return { pause: pause === null ? null : pause.get(registers.counter) - instructions.pause.length };
}

function registersOf(tracee: Tracee): Registers {
  return new Registers().copy(tracee.look());
}

function areAlike(a: Registers, b: Registers): boolean {
  return a.bytes.equals(b.bytes);
}

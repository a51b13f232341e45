import { assemble } from './assemble.ts';
import { INSTRUCTION_BYTES } from './encodings.ts';

/** `bti c` and `paciasp`: where the processor guards code, a call through a pointer must arrive at one of these. */
const LANDINGS: readonly number[] = [0xd503245f, 0xd503233f];

/** The instruction at an offset, as its bits. */
export function instructionAt(code: Uint8Array, at: number): number {
  return (code[at]! | (code[at + 1]! << 8) | (code[at + 2]! << 16) | (code[at + 3]! << 24)) >>> 0;
}

export function isLanding(instruction: number): boolean {
  return LANDINGS.includes(instruction);
}

/** Whether it is a branch, a system call, or another instruction of their group. */
export function isControl(instruction: number): boolean {
  return (instruction & 0x1c000000) === 0x14000000;
}

/** Whether an instruction means the same wherever it stands: it computes no address from its own, and leads nowhere. */
export function isMovable(instruction: number): boolean {
  const takesAddress = (instruction & 0x1f000000) === 0x10000000;
  const loadsLiteral = (instruction & 0x3b000000) === 0x18000000;
  const isUndefined = instruction >>> 16 === 0;
  return !takesAddress && !loadsLiteral && !isUndefined && !isControl(instruction);
}

/** Bytes that a jump takes at the head of a function. */
export function jumpBytes(head: Uint8Array): number {
  return (isLanding(instructionAt(head, 0)) ? 2 : 1) * INSTRUCTION_BYTES;
}

/** Bytes that make a function which begins with `head` go on so far from its beginning. */
export function jump(head: Uint8Array, distance: number): Uint8Array {
  return assemble(`${isLanding(instructionAt(head, 0)) ? 'bti c' : ''}\n b to`, { to: distance }).code;
}

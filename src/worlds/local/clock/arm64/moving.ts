import { assemble } from './assemble.ts';
import { INSTRUCTION_BYTES } from './encodings.ts';

/**
 * The encodings of `bti c` and `paciasp`. With branch target identification (BTI), an indirect call must land on one of
 * these instructions.
 */
const LANDING_PADS: readonly number[] = [0xd503245f, 0xd503233f];

/** Reads the instruction word at offset `at`. */
export function instructionAt(code: Uint8Array, at: number): number {
  return (code[at]! | (code[at + 1]! << 8) | (code[at + 2]! << 16) | (code[at + 3]! << 24)) >>> 0;
}

export function isLanding(instruction: number): boolean {
  return LANDING_PADS.includes(instruction);
}

/** Whether the instruction is in the encoding group of branches, exceptions and system instructions. */
export function isControl(instruction: number): boolean {
  return (instruction & 0x1c000000) === 0x14000000;
}

/** Whether the instruction can be relocated: it is neither PC-relative nor a branch. */
export function isMovable(instruction: number): boolean {
  const takesAddress = (instruction & 0x1f000000) === 0x10000000;
  const loadsLiteral = (instruction & 0x3b000000) === 0x18000000;
  const isUndefined = instruction >>> 16 === 0;
  return !takesAddress && !loadsLiteral && !isUndefined && !isControl(instruction);
}

/** Returns the size of the jump that overwrites the start of a function. */
export function jumpBytes(head: Uint8Array): number {
  return (isLanding(instructionAt(head, 0)) ? 2 : 1) * INSTRUCTION_BYTES;
}

/** Encodes a jump of `distance` bytes for a function that starts with `head`, keeping its BTI landing pad. */
export function jump(head: Uint8Array, distance: number): Uint8Array {
  return assemble(`${isLanding(instructionAt(head, 0)) ? 'bti c' : ''}\n b to`, { to: distance }).code;
}

import type { Instruction, Instructions } from '../processor.ts';
import { CPUID } from './cpuid.ts';
import { BY_NUMBER, RAX, RCX, RDX, RFLAGS } from './layout.ts';

/** `ud2`, which raises SIGILL. */
const UD2 = Uint8Array.of(0x0f, 0x0b);
const NOP = 0x90;

const PAUSE = 0xf390;

/** `shl rdx, 32`, with which programs combine the two halves of the counter. */
const COMBINE_HALVES = Buffer.from([0x48, 0xc1, 0xe2, 0x20]);

/** The number of bytes after an instruction that are examined to distinguish code from data. */
const LOOKAHEAD = 12;

/** Counter ticks per nanosecond. */
const TICKS_PER_NANO = 2;

const HALF = 2 ** 32;

/** Emulates `rdtsc`, or `rdtscp` if `readsCore` is set, which also returns the core number. */
const tscInstruction = (length: number, readsCore: boolean): Instruction => ({
  kind: 'ticks',
  length,
  answer(registers, time) {
    registers.set(RAX, (time * TICKS_PER_NANO) % HALF);
    registers.set(RDX, Math.floor((time * TICKS_PER_NANO) / HALF));
    if (readsCore) registers.set(RCX, 0);
  },
});

const RDTSC = tscInstruction(2, false);
const RDTSCP = tscInstruction(3, true);

/** Emulates `rdrand` or `rdseed`. `register` is the destination's number in the encoding. */
const randomInstruction = (length: number, register: number, isWide: boolean): Instruction => ({
  kind: 'random',
  length,
  answer(registers, draw) {
    const CARRY = 1;
    registers.setHalves(BY_NUMBER[register]!, draw(), isWide ? draw() : 0);
    registers.set(RFLAGS, registers.get(RFLAGS) | CARRY);
  },
});

/**
 * Finds the instructions to emulate. Code cannot be reliably distinguished from data, so a match counts only if the typical use of
 * its result follows.
 */
function find(code: Buffer): ReadonlyMap<number, Instruction> {
  const found = new Map<number, Instruction>();
  const forEachMatch = (first: number, second: number, visit: (at: number) => void) => {
    const bytes = Uint8Array.of(first, second);
    for (let at = code.indexOf(bytes); at >= 0; at = code.indexOf(bytes, at + 1)) visit(at);
  };
  const SHORT_JUMP = 0xeb;
  const combinesHalves = (from: number): boolean => {
    const at = code[from] === SHORT_JUMP ? from + 2 + code.readInt8(from + 1) : from;
    return code.subarray(at, at + LOOKAHEAD).includes(COMBINE_HALVES);
  };
  forEachMatch(0x0f, 0x31, (at) => {
    if (combinesHalves(at + 2)) found.set(at, RDTSC);
  });
  forEachMatch(0x0f, 0x01, (at) => {
    if (code[at + 2] === 0xf9 && combinesHalves(at + 3)) found.set(at, RDTSCP);
  });
  forEachMatch(0x0f, 0xc7, (at) => {
    const operand = code[at + 2] ?? 0;
    // `rdrand` or `rdseed` of a register, followed by a check of the carry flag for success.
    if (operand < 0xf0 || !checksCarry(code, at + 3)) return;
    const prefix = code[at - 1] ?? 0;
    if (prefix < 0x40 || prefix > 0x4f) found.set(at, randomInstruction(3, operand & 7, false));
    else found.set(at - 1, randomInstruction(4, (operand & 7) + 8 * (prefix & 1), (prefix & 8) !== 0));
  });
  return found;
}

/** Whether the next bytes contain a conditional jump, set or move on the carry flag. */
function checksCarry(code: Buffer, from: number): boolean {
  for (let at = from; at < from + LOOKAHEAD; at++) {
    const [first, second = 0] = [code[at], code[at + 1]];
    if (first === 0x72 || first === 0x73) return true;
    if (first === 0x0f && [0x92, 0x93, 0x42, 0x43, 0x82, 0x83].includes(second)) return true;
  }
  return false;
}

export const INSTRUCTIONS: Instructions = {
  call: Uint8Array.of(0x0f, 0x05),
  return: Uint8Array.of(0xc3),
  alignment: 1,
  needSections: false,
  find,
  refused([first, second, third]) {
    if (first === 0x0f && second === 0x31) return RDTSC;
    if (first === 0x0f && second === 0xa2) return CPUID;
    return first === 0x0f && second === 0x01 && third === 0xf9 ? RDTSCP : undefined;
  },
  hasTscTrap: true,
  pause: { kind: 'pause', length: 2 },
  isPause: (bytes) => bytes.readUInt16BE(0) === PAUSE,
  stop(length) {
    const bytes = new Uint8Array(length).fill(NOP);
    bytes.set(UD2);
    return bytes;
  },
};

import type { Code, Instruction, Instructions } from '../processor.ts';
import { CPUID } from './cpuid.ts';
import { X86Decoder } from './decoder.ts';
import { BY_NUMBER, RAX, RCX, RDX, RFLAGS } from './layout.ts';

/** `ud2`, which raises SIGILL. */
const UD2 = Uint8Array.of(0x0f, 0x0b);
const NOP = 0x90;

const PAUSE = 0xf390;

/** `shl rdx, 32`, with which programs combine the two halves of the counter. */
const COMBINE_HALVES = Buffer.from([0x48, 0xc1, 0xe2, 0x20]);

/** The number of bytes after a read of the counter in which `COMBINE_HALVES` is expected. */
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

/** The status flags: carry, parity, adjust, zero, sign and overflow. */
const STATUS_FLAGS = 0x8d5;
const CARRY = 1;

/** Emulates `rdrand` or `rdseed`, which report success in the carry flag. */
const randomInstruction = (length: number, register: number, bits: 16 | 32 | 64): Instruction => ({
  kind: 'random',
  length,
  answer(registers, draw) {
    if (bits === 16) registers.bytes.writeUInt16LE(draw() & 0xffff, 8 * register);
    else registers.setHalves(register, draw(), bits === 64 ? draw() : 0);
    registers.set(RFLAGS, (registers.get(RFLAGS) & ~STATUS_FLAGS) | CARRY);
  },
});

/** Emulates `rdpid`, which reads the number of the core. */
const coreInstruction = (length: number, register: number): Instruction => ({
  kind: 'identity',
  length,
  answer: (registers) => registers.set(register, 0),
});

/** Lists the ways to read the opcode `0f c7` at `at` as `rdrand`, `rdseed` or `rdpid`: the bytes before it may be prefixes or not. */
function readingsAt(bytes: Buffer, at: number): Instruction[] {
  const [OPERAND_SIZE, REPEAT] = [0x66, 0xf3];
  const operand = bytes[at + 2] ?? 0;
  if (operand < 0xf0) return [];
  const previous = bytes[at - 1] ?? 0;
  return ((previous & 0xf0) === 0x40 ? [0, previous] : [0]).flatMap((rex) => {
    const length = rex === 0 ? 3 : 4;
    const register = BY_NUMBER[(operand & 7) + 8 * (rex & 1)]!;
    const isWide = (rex & 8) !== 0;
    const prefix = bytes[at + 2 - length];
    return [
      randomInstruction(length, register, isWide ? 64 : 32),
      ...(prefix === OPERAND_SIZE ? [randomInstruction(length + 1, register, isWide ? 64 : 16)] : []),
      ...(prefix === REPEAT && operand >= 0xf8 ? [coreInstruction(length + 1, register)] : []),
    ];
  });
}

/**
 * Finds the instructions to emulate. An unpatched read of the counter traps too, but as a SIGSEGV, and the kernel resets the handler of
 * a blocked signal when it forces that signal. So reads are patched if they have the usual form, which is cheap to search for.
 */
function find(code: Code): ReadonlyMap<number, Instruction> {
  const { bytes } = code;
  const found = new Map<number, Instruction>();
  const add = (at: number, instruction: Instruction) => {
    if (code.canReplace(at, instruction.length)) found.set(at, instruction);
  };
  const forEachMatch = (pattern: readonly number[], visit: (at: number) => void) => {
    const wanted = Uint8Array.from(pattern);
    for (let at = bytes.indexOf(wanted); at >= 0; at = bytes.indexOf(wanted, at + 1)) visit(at);
  };
  const SHORT_JUMP = 0xeb;
  const addCounterRead = (at: number, instruction: Instruction) => {
    const next = at + instruction.length;
    const use =
      bytes[next] === SHORT_JUMP && next + 1 < bytes.length ? next + 2 + bytes.readInt8(next + 1) : next;
    if (bytes.subarray(use, use + LOOKAHEAD).includes(COMBINE_HALVES)) add(at, instruction);
  };
  forEachMatch([0x0f, 0x31], (at) => addCounterRead(at, RDTSC));
  forEachMatch([0x0f, 0x01, 0xf9], (at) => addCounterRead(at, RDTSCP));
  forEachMatch([0x0f, 0xc7], (at) => {
    for (const instruction of readingsAt(bytes, at)) add(at + 3 - instruction.length, instruction);
  });
  return found;
}

export const INSTRUCTIONS: Instructions = {
  call: Uint8Array.of(0x0f, 0x05),
  return: Uint8Array.of(0xc3),
  alignment: 1,
  decoder: (code) => new X86Decoder(code),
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
  // int3, and SI_KERNEL
  breakpoint: { bytes: Uint8Array.of(0xcc), code: 0x80, advance: 1 },
};

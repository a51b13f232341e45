import type { Instruction, Instructions } from '../processor.ts';
import { CPUID } from './cpuid.ts';
import { BY_NUMBER, RAX, RCX, RDX, RFLAGS } from './layout.ts';

/** `ud2`, which stops the thread by SIGILL. */
const STOPS = Uint8Array.of(0x0f, 0x0b);
const PADDING = 0x90;

const PAUSE = 0xf390;

/** shl rdx, 32: the halves of the time are put together. */
const PUT_TOGETHER = Buffer.from([0x48, 0xc1, 0xe2, 0x20]);

/** Bytes looked at behind an instruction, to distinguish code from data. */
const CONTEXT = 12;

/** Ticks a nanosecond. */
const RATE = 2;

const HALF = 2 ** 32;

/** Reads the time-stamp counter. `readsCore`: also the number of the core. */
const ticks = (length: number, readsCore: boolean): Instruction => ({
  kind: 'ticks',
  length,
  answer(registers, time) {
    registers.set(RAX, (time * RATE) % HALF);
    registers.set(RDX, Math.floor((time * RATE) / HALF));
    if (readsCore) registers.set(RCX, 0);
  },
});

const RDTSC = ticks(2, false);
const RDTSCP = ticks(3, true);

/** `rdrand` or `rdseed`. `register`: the one that it fills, by its number in the instruction. */
const chance = (length: number, register: number, isWide: boolean): Instruction => ({
  kind: 'chance',
  length,
  answer(registers, draw) {
    const CARRY = 1;
    registers.setHalves(BY_NUMBER[register]!, draw(), isWide ? draw() : 0);
    registers.set(RFLAGS, registers.get(RFLAGS) | CARRY);
  },
});

/** Machine code can't be distinguished from data for certain: these instructions are followed by what programs do with their results. */
function find(code: Buffer): ReadonlyMap<number, Instruction> {
  const found = new Map<number, Instruction>();
  const each = (first: number, second: number, look: (at: number) => void) => {
    const bytes = Uint8Array.of(first, second);
    for (let at = code.indexOf(bytes); at >= 0; at = code.indexOf(bytes, at + 1)) look(at);
  };
  const SHORT_JUMP = 0xeb;
  const isTime = (from: number): boolean => {
    const at = code[from] === SHORT_JUMP ? from + 2 + code.readInt8(from + 1) : from;
    return code.subarray(at, at + CONTEXT).includes(PUT_TOGETHER);
  };
  each(0x0f, 0x31, (at) => {
    if (isTime(at + 2)) found.set(at, RDTSC);
  });
  each(0x0f, 0x01, (at) => {
    if (code[at + 2] === 0xf9 && isTime(at + 3)) found.set(at, RDTSCP);
  });
  each(0x0f, 0xc7, (at) => {
    const operand = code[at + 2] ?? 0;
    // rdrand and rdseed of a register, and then a look at whether there was any chance.
    if (operand < 0xf0 || !looksAtCarry(code, at + 3)) return;
    const prefix = code[at - 1] ?? 0;
    if (prefix < 0x40 || prefix > 0x4f) found.set(at, chance(3, operand & 7, false));
    else found.set(at - 1, chance(4, (operand & 7) + 8 * (prefix & 1), (prefix & 8) !== 0));
  });
  return found;
}

/** jc, jnc, setc, setnc, cmovc, cmovnc, adc or sbb in the next bytes. */
function looksAtCarry(code: Buffer, from: number): boolean {
  for (let at = from; at < from + CONTEXT; at++) {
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
  isRefusedEverywhere: true,
  pause: { kind: 'pause', length: 2 },
  isPause: (bytes) => bytes.readUInt16BE(0) === PAUSE,
  stop(length) {
    const bytes = new Uint8Array(length).fill(PADDING);
    bytes.set(STOPS);
    return bytes;
  },
};

// Encodings from the Intel SDM, volume 2. If an instruction has several encodings, this file uses the same encoding as
// the GNU assembler.
import type { Memory, Operand, Register } from './operands.ts';

type Bytes = readonly number[];

/**
 * Encodes an instruction, or returns undefined for an unsupported form. `isNear` gives a jump a 32-bit displacement
 * instead of 8 bits.
 */
type Encoding = (operands: readonly Operand[], isNear: boolean) => Bytes | undefined;

const REX = 0x40;
const RSP = 4;
const RBP = 5;

/** Condition codes, as added to the opcodes of conditional jumps. */
const CONDITIONS = { b: 2, c: 2, ae: 3, nc: 3, e: 4, z: 4, ne: 5, nz: 5, a: 7, s: 8, ns: 9, ge: 13 };

/** Arithmetic instructions, by their opcode extension. */
const ARITHMETIC = { add: 0, or: 1, sub: 5, xor: 6, cmp: 7 };

const WITHOUT_OPERANDS: Readonly<Record<string, Bytes>> = {
  cqo: [0x48, 0x99],
  nop: [0x90],
  ret: [0xc3],
  syscall: [0x0f, 0x05],
  'rep movsb': [0xf3, 0xa4],
  'repe cmpsb': [0xf3, 0xa6],
  'repne scasd': [0xf2, 0xaf],
};

/** The instructions that Momus writes into other programs, by mnemonic. */
export const ENCODINGS: ReadonlyMap<string, Encoding> = new Map<string, Encoding>([
  ...Object.entries(WITHOUT_OPERANDS).map(([name, bytes]): [string, Encoding] => [
    name,
    ([a]) => (a ? undefined : bytes),
  ]),
  ...Object.entries(ARITHMETIC).map(([name, extension]) => [name, arithmetic(extension)] as const),
  ...Object.entries(CONDITIONS).map(
    ([name, code]) => [`j${name}`, branch([0x70 + code], [0x0f, 0x80 + code])] as const,
  ),
  ['jmp', branch([0xeb], [0xe9])],
  ['call', ([a]) => (a?.kind === 'immediate' ? [0xe8, ...signed(a.value, 4)] : a && modRm([0xff], 2, a, 32))],
  ['push', stack(0x50)],
  ['pop', stack(0x58)],
  ['mov', move],
  [
    'movabs',
    ([a, b]) =>
      a?.kind === 'register' && a.bits === 64 && b?.kind === 'immediate'
        ? inOpcode(0xb8, a, 64, signed(b.value, 8))
        : undefined,
  ],
  [
    'movzx',
    ([a, b]) => (b?.kind === 'memory' && b.bits === 8 ? withRegister([0x0f, 0xb6], a, b) : undefined),
  ],
  ['movsxd', ([a, b]) => withRegister([0x63], a, b)],
  ['lea', ([a, b]) => withRegister([0x8d], a, b)],
  [
    'test',
    ([a, b]) =>
      a?.kind === 'register' && a.bits === 8 && b?.kind === 'immediate'
        ? [0xa8, ...signed(b.value, 1)]
        : withRegister([0x85], b, a),
  ],
  ['bt', ([a, b]) => withRegister([0x0f, 0xa3], b, a)],
  ['lock xadd', ([a, b]) => withRegister([0x0f, 0xc1], b, a)?.toSpliced(0, 0, 0xf0)],
  ['dec', unary(0xff, 1)],
  ['div', unary(0xf7, 6)],
  ['idiv', unary(0xf7, 7)],
  ['imul', multiply],
]);

function arithmetic(extension: number): Encoding {
  return ([a, b]) => {
    if (b?.kind === 'register') return withRegister([8 * extension + 1], b, a);
    if (b?.kind === 'memory') return withRegister([8 * extension + 3], a, b);
    if (a === undefined || a.kind === 'immediate' || b === undefined) return undefined;
    if (isByte(b.value)) return [...modRm([0x83], extension, a), ...signed(b.value, 1)];
    const isAccumulator = a.kind === 'register' && a.number === 0;
    const head = isAccumulator ? inOpcode(8 * extension + 5, a, a.bits) : modRm([0x81], extension, a);
    return [...head, ...signed(b.value, 4)];
  };
}

function move([a, b]: readonly Operand[]): Bytes | undefined {
  if (b?.kind === 'register') return withRegister([0x89], b, a);
  if (b?.kind === 'memory') return withRegister([0x8b], a, b);
  if (a === undefined || a.kind === 'immediate' || b === undefined) return undefined;
  if (a.kind === 'register' && a.bits === 32) return inOpcode(0xb8, a, 32, signed(b.value, 4));
  return [...modRm([0xc7], 0, a), ...signed(b.value, 4)];
}

function multiply(operands: readonly Operand[]): Bytes | undefined {
  const [a, b, factor] = operands;
  if (b === undefined) return unary(0xf7, 5)(operands, false);
  if (factor?.kind !== 'immediate') return undefined;
  const [opcode, size] = isByte(factor.value) ? [0x6b, 1] : [0x69, 4];
  return withRegister([opcode], a, b)?.concat(signed(factor.value, size));
}

function unary(opcode: number, extension: number): Encoding {
  return ([a]) => (a === undefined || a.kind === 'immediate' ? undefined : modRm([opcode], extension, a));
}

function stack(opcode: number): Encoding {
  return ([a]) => (a?.kind === 'register' && a.bits === 64 ? inOpcode(opcode, a, 32) : undefined);
}

function branch(short: Bytes, near: Bytes): Encoding {
  return ([a], isNear) =>
    a?.kind === 'immediate' ? [...(isNear ? near : short), ...signed(a.value, isNear ? 4 : 1)] : undefined;
}

/** Encodes an instruction whose register number is added to its opcode. */
function inOpcode(opcode: number, { number }: Register, bits: number, immediate: Bytes = []): Bytes {
  return [...rex(bits, 0, 0, number), opcode + (number & 7), ...immediate];
}

/** Encodes an instruction with a register operand, which determines the operand size, and a register or memory operand. */
function withRegister(
  opcode: Bytes,
  register: Operand | undefined,
  other: Operand | undefined,
): Bytes | undefined {
  if (register?.kind !== 'register' || other === undefined || other.kind === 'immediate') return undefined;
  return modRm(opcode, register.number, other, register.bits);
}

/** Encodes the REX prefix, opcode, ModR/M byte, SIB byte and displacement. `field` is a register number or an opcode extension. */
function modRm(opcode: Bytes, field: number, operand: Register | Memory, bits = operand.bits): Bytes {
  if (bits !== 32 && bits !== 64) throw new RangeError('the operand size must be dword or qword');
  const byte = (mode: number, rm: number) => (mode << 6) | ((field & 7) << 3) | (rm & 7);
  if (operand.kind === 'register')
    return [...rex(bits, field, 0, operand.number), ...opcode, byte(3, operand.number)];
  const { base, index, displacement } = operand;
  if (base === 'rip') return [...rex(bits, field, 0, 0), ...opcode, byte(0, RBP), ...signed(displacement, 4)];
  // In ModR/M, the number of rbp with mode 0 means RIP-relative, and the number of rsp means that a SIB byte follows.
  // So rbp as a base needs a displacement, and rsp needs a SIB byte.
  const mode = displacement === 0 && (base & 7) !== RBP ? 0 : isByte(displacement) ? 1 : 2;
  const hasSib = index !== undefined || (base & 7) === RSP;
  return [
    ...rex(bits, field, index ?? 0, base),
    ...opcode,
    ...(hasSib ? [byte(mode, RSP), (((index ?? RSP) & 7) << 3) | (base & 7)] : [byte(mode, base)]),
    ...(mode === 0 ? [] : signed(displacement, mode === 1 ? 1 : 4)),
  ];
}

function rex(bits: number, field: number, index: number, base: number): Bytes {
  const flags = (bits === 64 ? 8 : 0) | ((field >> 3) << 2) | ((index >> 3) << 1) | (base >> 3);
  return flags === 0 ? [] : [REX | flags];
}

function isByte(value: number): boolean {
  return value >= -128 && value < 128;
}

/** Encodes a value in little-endian two's complement. */
function signed(value: number, size: number): Bytes {
  const limit = 2 ** (8 * size - 1);
  if (value < -limit || value >= limit) throw new RangeError(`${value} does not fit in ${8 * size} bits`);
  return Array.from({ length: size }, (_, i) => Math.floor(value / 2 ** (8 * i)) & 0xff);
}

export const INSTRUCTION_BYTES = 4;

/** Encodes an instruction. `operands` are the tokens after the mnemonic, including brackets. */
type Encoding = (operands: readonly string[], distanceTo: (label: string) => number) => number;

/** Register 31 is the stack pointer or the zero register, depending on the instruction. */
const LAST_REGISTER = 31;

function register(operand = ''): number {
  const [, name, number] = /^\[?([xw](\d+)|sp|[xw]zr)\]?$/.exec(operand) ?? [];
  if (name === undefined || Number(number) >= LAST_REGISTER) throw new RangeError(`no register ${operand}`);
  return number === undefined ? LAST_REGISTER : Number(number);
}

/** The `sf` bit, which is set for a 64-bit (x) register and clear for a 32-bit (w) register. */
const sizeBit = (operand = ''): number => (operand.startsWith('w') ? 0 : 1 << 31);

const isImmediate = (operand = ''): boolean => operand.startsWith('#');

/** Parses an immediate such as `#16]!`. An absent operand is 0. */
const immediateOf = (operand = '#0'): number => Number(operand.replaceAll(/[#\]!]/g, ''));

function unsigned(value: number, bits: number): number {
  if (!Number.isInteger(value) || value < 0 || value >= 2 ** bits) throw new RangeError('it does not fit');
  return value;
}

function signed(value: number, bits: number): number {
  return unsigned(value + 2 ** (bits - 1), bits) ^ (2 ** (bits - 1));
}

/** An instruction whose operands are all registers: the result, and up to three sources. */
const registerForm =
  (bits: number): Encoding =>
  (operands) =>
    operands.reduce(
      (encoded, operand, i) => encoded | (register(operand) << [0, 5, 16, 10][i]!),
      bits | sizeBit(operands[0]),
    );

/** Adds or subtracts a register or an immediate. `kind` is a combination of `SUBTRACTS` and `SETS_FLAGS`. */
const arithmetic =
  (kind: number): Encoding =>
  (operands, distanceTo) => {
    const [to, from, by, , shift] = operands;
    if (!isImmediate(by)) return registerForm(0x0b000000 | kind)(operands, distanceTo);
    const number = (unsigned(immediateOf(shift) / 12, 1) << 22) | (unsigned(immediateOf(by), 12) << 10);
    return 0x11000000 | kind | number | registerForm(0)([to!, from!], distanceTo);
  };

const [SUBTRACTS, SETS_FLAGS] = [1 << 30, 1 << 29];

const moveWide =
  (bits: number): Encoding =>
  ([to, value, , shift]) =>
    bits |
    sizeBit(to) |
    (unsigned(immediateOf(shift) / 16, 2) << 21) |
    (unsigned(immediateOf(value), 16) << 5) |
    register(to);

/**
 * Loads or stores at `[base]`, `[base, #offset]` or `[base, register]`. `size` is log2 of the access size in bytes, and
 * defaults to the register's size.
 */
const loadStore =
  (bits: number, size?: number): Encoding =>
  ([data, base, offset]) => {
    const scale = size ?? (sizeBit(data) ? 3 : 2);
    const common = bits | (scale << 30) | (register(base) << 5) | register(data);
    if (offset !== undefined && !isImmediate(offset)) return common | 0x38206800 | (register(offset) << 16);
    return common | 0x39000000 | (unsigned(immediateOf(offset) / 2 ** scale, 12) << 10);
  };

const LOADS = 1 << 22;

/**
 * Loads or stores two registers: `[base, #offset]`, pre-indexed `[base, #offset]!`, or post-indexed `[base], #offset`.
 */
const pair =
  (bits: number): Encoding =>
  ([first, second, base, offset]) => {
    const mode = offset?.endsWith('!') ? 3 : offset === undefined || offset.endsWith(']') ? 2 : 1;
    const scaledOffset = signed(immediateOf(offset) / (sizeBit(first) ? 8 : 4), 7);
    const registers = (register(second) << 10) | (register(base) << 5) | register(first);
    return 0x28000000 | bits | sizeBit(first) | (mode << 23) | (scaledOffset << 15) | registers;
  };

/**
 * Branches to the label in the last operand. The displacement field starts at bit `at` and is `length` bits wide;
 * `otherBits` encodes the remaining bits.
 */
const branch =
  (at: number, length: number, otherBits: (operands: readonly string[]) => number): Encoding =>
  (operands, distanceTo) =>
    otherBits(operands) | (signed(distanceTo(operands.at(-1)!) / INSTRUCTION_BYTES, length) << at);

const compareAndBranch = (bits: number) =>
  branch(5, 19, ([tested]) => bits | sizeBit(tested) | register(tested));

const testAndBranch = (bits: number) =>
  branch(5, 14, ([tested, bit]) => bits | (unsigned(immediateOf(bit), 5) << 19) | register(tested));

/** Condition mnemonics, indexed by condition code. */
const CONDITIONS = ['eq', 'ne', 'hs', 'lo', 'mi', 'pl', 'vs', 'vc', 'hi', 'ls', 'ge', 'lt', 'gt', 'le'];

/** An instruction that is supported only with the operands in `form`, where `null` matches any register. */
const fixedForm =
  (bits: number, ...form: readonly (string | null)[]): Encoding =>
  (operands) => {
    if (operands.length !== form.length || form.some((word, i) => word !== null && word !== operands[i]))
      throw new RangeError('no such form');
    return form.includes(null) ? bits | register(operands[form.indexOf(null)]) : bits;
  };

/** The instructions that listings may use (Arm Architecture Reference Manual for A-profile, chapter C4). */
export const ENCODINGS: ReadonlyMap<string, Encoding> = new Map(
  Object.entries<Encoding>({
    '.inst': ([bits]) => unsigned(Number(bits), 32),
    movz: moveWide(0x52800000),
    movk: moveWide(0x72800000),
    movn: moveWide(0x12800000),
    // The stack pointer is copied by an addition.
    mov: ([to, from], distanceTo) =>
      to === 'sp' || from === 'sp'
        ? arithmetic(0)([to!, from!, '#0'], distanceTo)
        : registerForm(0x2a000000)([to!, 'xzr', from!], distanceTo),
    adr: ([to, label], distanceTo) => {
      const distance = signed(distanceTo(label!), 21);
      return 0x10000000 | ((distance & 3) << 29) | ((distance >> 2) << 5) | register(to);
    },
    add: arithmetic(0),
    sub: arithmetic(SUBTRACTS),
    subs: arithmetic(SUBTRACTS | SETS_FLAGS),
    cmp: (operands, distanceTo) =>
      arithmetic(SUBTRACTS | SETS_FLAGS)([`${operands[0]![0]}zr`, ...operands], distanceTo),
    orr: registerForm(0x2a000000),
    lsr: registerForm(0x1ac02400),
    udiv: registerForm(0x1ac00800),
    sdiv: registerForm(0x1ac00c00),
    mul: registerForm(0x1b007c00),
    madd: registerForm(0x1b000000),
    msub: registerForm(0x1b008000),
    ldr: loadStore(LOADS),
    str: loadStore(0),
    ldrb: loadStore(LOADS, 0),
    strb: loadStore(0, 0),
    ldrsw: loadStore(1 << 23, 2),
    ldp: pair(LOADS),
    stp: pair(0),
    ldxr: ([data, base]) => 0x885f7c00 | (sizeBit(data) >>> 1) | (register(base) << 5) | register(data),
    stxr: ([status, data, base]) =>
      0x88007c00 | (sizeBit(data) >>> 1) | (register(status) << 16) | (register(base) << 5) | register(data),
    b: branch(0, 26, () => 0x14000000),
    bl: branch(0, 26, () => 0x94000000),
    ...Object.fromEntries(CONDITIONS.map((name, i) => [`b.${name}`, branch(5, 19, () => 0x54000000 | i)])),
    cbz: compareAndBranch(0x34000000),
    cbnz: compareAndBranch(0x35000000),
    tbz: testAndBranch(0x36000000),
    tbnz: testAndBranch(0x37000000),
    blr: ([to]) => 0xd63f0000 | (register(to) << 5),
    ret: fixedForm(0xd65f03c0),
    svc: fixedForm(0xd4000001, '#0'),
    bti: fixedForm(0xd503245f, 'c'),
    mrs: fixedForm(0xd53b4200, null, 'nzcv'),
    msr: fixedForm(0xd51b4200, 'nzcv', null),
  }),
);

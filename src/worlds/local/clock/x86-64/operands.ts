/** A general-purpose register, by its number in instructions. */
export interface Register {
  readonly kind: 'register';
  readonly number: number;
  readonly bits: number;
}

/** `[base + index + displacement]`. `bits` is known only after a prefix such as `dword ptr`. */
export interface Memory {
  readonly kind: 'memory';
  readonly base: number | 'rip';
  readonly index: number | undefined;
  readonly displacement: number;
  readonly bits: number | undefined;
}

export type Operand = Register | Memory | { readonly kind: 'immediate'; readonly value: number };

const LEGACY = ['ax', 'cx', 'dx', 'bx', 'sp', 'bp', 'si', 'di'];

const REGISTERS = new Map<string, Register>([['al', { kind: 'register', number: 0, bits: 8 }]]);
for (let number = 0; number < 16; number++) {
  const name = LEGACY[number];
  REGISTERS.set(name ? `r${name}` : `r${number}`, { kind: 'register', number, bits: 64 });
  REGISTERS.set(name ? `e${name}` : `r${number}d`, { kind: 'register', number, bits: 32 });
}

const SIZES: Readonly<Record<string, number>> = { byte: 8, dword: 32, qword: 64 };

/** Parses an operand in Intel syntax. `distanceTo` gives the distance from the next instruction to a label. */
export function parseOperand(text: string, distanceTo: (label: string) => number): Operand {
  const [, size, address] = /^(?:(byte|dword|qword) ptr )?\[(.*)\]$/.exec(text) ?? [];
  if (address === undefined)
    return (
      REGISTERS.get(text) ?? {
        kind: 'immediate',
        value: /^-?\d/.test(text) ? integer(text) : distanceTo(text),
      }
    );
  const bits = size === undefined ? undefined : SIZES[size];
  const [first = '', ...terms] = address.replace(/(?<!\+)-/g, '+-').split('+');
  if (first === 'rip' && terms.length === 1)
    return { kind: 'memory', base: 'rip', index: undefined, displacement: distanceTo(terms[0]!), bits };
  const index = REGISTERS.has(terms[0] ?? '') ? addressRegister(terms.shift()!) : undefined;
  const displacement = terms.reduce((sum, term) => sum + integer(term), 0);
  return { kind: 'memory', base: addressRegister(first), index, displacement, bits };
}

function addressRegister(name: string): number {
  const register = REGISTERS.get(name);
  if (register?.bits !== 64) throw new RangeError(`${name} cannot hold an address`);
  return register.number;
}

export function integer(text: string): number {
  if (!/^-?(0x[\da-f]+|\d+)$/.test(text)) throw new RangeError(`${text} is not a number`);
  return text.startsWith('-') ? -Number(text.slice(1)) : Number(text);
}

import type { MachineCode } from '../machine-code.ts';
import { ENCODINGS, INSTRUCTION_BYTES } from './encodings.ts';

/**
 * Turns a listing into arm64 machine code, for the few instructions that Momus writes into other programs. It is written as for the GNU assembler, one instruction a line:
 *
 *     loop:
 *       subs x0, x0, #1     // a comment
 *       b.ne loop
 *
 * `outside` gives the places of labels that are not in the listing, counted from its beginning. Throws a `RangeError` with the line that can't be encoded.
 */
export function assemble(listing: string, outside: Readonly<Record<string, number>> = {}): MachineCode {
  const labels: Record<string, number> = { ...outside };
  const instructions: string[] = [];
  for (const line of listing.split('\n')) {
    const text = line.split('//')[0]!.trim();
    if (text.endsWith(':')) labels[text.slice(0, -1)] = INSTRUCTION_BYTES * instructions.length;
    else if (text !== '') instructions.push(text);
  }
  const code = Buffer.alloc(INSTRUCTION_BYTES * instructions.length);
  for (const [i, text] of instructions.entries()) {
    const at = INSTRUCTION_BYTES * i;
    const [name = '', ...operands] = text.split(/[\s,]+/);
    const distanceTo = (label: string): number => {
      if (labels[label] === undefined) throw new RangeError(`no label ${label}`);
      return labels[label] - at;
    };
    try {
      const encode = ENCODINGS.get(name);
      if (encode === undefined) throw new RangeError('no such instruction');
      code.writeInt32LE(encode(operands, distanceTo) | 0, at);
    } catch (error) {
      throw new RangeError(`${text}: ${(error as Error).message}`, { cause: error });
    }
  }
  return { code, labels };
}

/** Lines that put a number in a register, 16 bits at a time. */
export function load(register: string, value: number): string {
  const parts = [0, 16, 32, 48]
    .map((shift) => ({ shift, bits: Math.floor(value / 2 ** shift) % 2 ** 16 }))
    .filter(({ shift, bits }) => bits !== 0 || (shift === 0 && value === 0));
  return parts
    .map(({ shift, bits }, i) => `${i === 0 ? 'movz' : 'movk'} ${register}, #${bits}, lsl #${shift}`)
    .join('\n');
}

/** A line for an instruction that is given as its bits. */
export function verbatim(instruction: number): string {
  return `.inst ${instruction >>> 0}`;
}

import type { MachineCode } from '../machine-code.ts';
import { ENCODINGS, INSTRUCTION_BYTES } from './encodings.ts';

/**
 * Assembles arm64 machine code, for the few instructions that Momus writes into other programs. The listing uses GNU
 * assembler syntax, one instruction per line:
 *
 *     loop:
 *       subs x0, x0, #1     // a comment
 *       b.ne loop
 *
 * `externalLabels` gives the offsets of external labels from the start of the listing. Throws a `RangeError` that names the
 * line that cannot be encoded.
 */
export function assemble(
  listing: string,
  externalLabels: Readonly<Record<string, number>> = {},
): MachineCode {
  const labels: Record<string, number> = { ...externalLabels };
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

/** Returns the instructions that load a constant into a register, 16 bits at a time. */
export function load(register: string, value: number): string {
  const parts = [0, 16, 32, 48]
    .map((shift) => ({ shift, bits: Math.floor(value / 2 ** shift) % 2 ** 16 }))
    .filter(({ shift, bits }) => bits !== 0 || (shift === 0 && value === 0));
  return parts
    .map(({ shift, bits }, i) => `${i === 0 ? 'movz' : 'movk'} ${register}, #${bits}, lsl #${shift}`)
    .join('\n');
}

/** Returns a listing line for an already encoded instruction. */
export function verbatim(instruction: number): string {
  return `.inst ${instruction >>> 0}`;
}

import type { MachineCode } from '../machine-code.ts';
import { ENCODINGS } from './encodings.ts';
import { integer, parseOperand } from './operands.ts';

const INSTRUCTION = /^(\{disp32\} )?((?:(?:lock|rep\w*) )?\S+) ?(.*)$/;

/** Cache of instructions without labels. The same listing is assembled for every call site of a program. */
const encodingCache = new Map<string, readonly number[]>();

/**
 * Assembles x86-64 machine code, for the few instructions that Momus writes into other programs. The listing uses GNU assembler syntax with
 * `.intel_syntax noprefix`, one instruction per line:
 *
 *     again:
 *       dec rax            # a comment
 *       jnz again          # 8-bit displacement
 *       {disp32} jmp away  # 32-bit displacement
 *
 * `externalLabels` gives the offsets of labels outside the listing, relative to its start. Throws a `RangeError` that names the
 * line that cannot be encoded.
 */
export function assemble(
  listing: string,
  externalLabels: Readonly<Record<string, number>> = {},
): MachineCode {
  const labels: Record<string, number> = { ...externalLabels };
  const instructions: { readonly text: string; readonly end: number }[] = [];
  let end = 0;
  for (const line of listing.split('\n')) {
    const text = line.split('#')[0]!.trim();
    if (text.endsWith(':')) labels[text.slice(0, -1)] = end;
    else if (text !== '') {
      // The length of an instruction does not depend on the distance to its label.
      end += encode(text, () => 0).length;
      instructions.push({ text, end });
    }
  }
  const bytes = instructions.flatMap(({ text, end }) =>
    encode(text, (label) => {
      if (labels[label] === undefined) throw new RangeError(`no label ${label}`);
      return labels[label] - end;
    }),
  );
  return { code: Uint8Array.from(bytes), labels };
}

function encode(text: string, distanceTo: (label: string) => number): readonly number[] {
  const cached = encodingCache.get(text);
  if (cached !== undefined) return cached;
  const [, near, name = '', rest = ''] = INSTRUCTION.exec(text) ?? [];
  const operands = rest === '' ? [] : rest.split(', ');
  let hasLabel = false;
  const resolve = (label: string): number => {
    hasLabel = true;
    return distanceTo(label);
  };
  try {
    if (name === '.byte') return operands.map(integer);
    const encoding = ENCODINGS.get(name);
    if (encoding === undefined) throw new RangeError('no such instruction');
    const bytes = encoding(
      operands.map((operand) => parseOperand(operand, resolve)),
      near !== undefined,
    );
    if (bytes === undefined) throw new RangeError('no such form');
    if (!hasLabel) encodingCache.set(text, bytes);
    return bytes;
  } catch (error) {
    throw new RangeError(`${text}: ${(error as Error).message}`, { cause: error });
  }
}

/** Returns a listing line for already encoded instructions. */
export function verbatim(bytes: Uint8Array): string {
  return `.byte ${bytes.join(', ')}`;
}

export const JUMP_BYTES = 5;

/** Encodes a jump whose target is `distance` bytes from the jump's first byte. */
export function jump(distance: number): Uint8Array {
  return assemble('{disp32} jmp to', { to: distance }).code;
}

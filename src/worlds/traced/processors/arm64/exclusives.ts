import { INSTRUCTION_BYTES } from '../../../local/clock/arm64/encodings.ts';
import type { Exclusives } from '../processor.ts';
import { ZERO } from './layout.ts';

const LOADS = 1 << 22;
const PAIR = 1 << 21;

/** Matches `ldxr`, `stxr` and their variants. The same encoding with `PAIR` and a small size is `casp`, which is atomic by itself. */
function isExclusive(bits: number): boolean {
  return (bits & 0x3f800000) === 0x08000000 && ((bits & PAIR) === 0 || bits >>> 31 === 1);
}

/** The CPU ignores the top byte of an address. */
const ADDRESS_BITS = 56;

export const EXCLUSIVES: Exclusives = {
  length: INSTRUCTION_BYTES,
  isLoad(instruction) {
    const bits = instruction.readUInt32LE(0);
    return isExclusive(bits) && (bits & LOADS) !== 0;
  },
  storeOf(instruction, { bytes }) {
    const bits = instruction.readUInt32LE(0);
    if (!isExclusive(bits) || (bits & LOADS) !== 0) return null;
    const register = (at: number) => (bits >>> at) & 0b11111;
    const [first, base, second, status] = [register(0), register(5), register(10), register(16)];
    const size = 2 ** (bits >>> 30);
    const data = ((bits & PAIR) === 0 ? [first] : [first, second]).map((index) =>
      index === ZERO ? Buffer.alloc(size) : bytes.subarray(8 * index, 8 * index + size),
    );
    return {
      address: Number(BigInt.asUintN(ADDRESS_BITS, bytes.readBigUInt64LE(8 * base))),
      bytes: Buffer.concat(data),
      status: status === ZERO ? null : status,
    };
  },
};

import { assemble } from '../../../local/clock/x86-64/assemble.ts';

/** A system call instruction in a program, which can be replaced by a jump to a stub. */
export interface PatchPoint {
  readonly at: number;
  /** The number of bytes that a jump replaces, and the replaced instructions before and after the `syscall`. */
  readonly length: number;
  readonly before: string;
  readonly behind: string;
  /** Generates the stub for this point, which ends with a jump to the label `back`, or to `past` to skip a `syscall` there. */
  readonly listing: (point: PatchPoint) => string;
}

const SYSCALL = Buffer.from([0x0f, 0x05]);

/** Caches, per code buffer, the offsets of all byte pairs that look like `syscall`. Some of them are parts of other instructions. */
const syscallOffsets = new WeakMap<Buffer, readonly number[]>();

function syscallsIn(code: Buffer): readonly number[] {
  const cached = syscallOffsets.get(code);
  if (cached !== undefined) return cached;
  const offsets: number[] = [];
  for (let at = code.indexOf(SYSCALL); at >= 0; at = code.indexOf(SYSCALL, at + 1)) offsets.push(at);
  syscallOffsets.set(code, offsets);
  return offsets;
}

/** The offsets at which `code` contains the instructions of `pattern`, which must include a `syscall`. */
export function offsetsOf(pattern: string, code: Buffer): number[] {
  const bytes = Buffer.from(assemble(pattern).code);
  const before = bytes.indexOf(SYSCALL);
  return syscallsIn(code)
    .map((at) => at - before)
    .filter((at) => at >= 0 && code.subarray(at, at + bytes.length).equals(bytes));
}

export function lengthOf(listing: string): number {
  return assemble(listing).code.length;
}

/**
 * Whether any nearby bytes look like a jump to the offset `to`. Compilers let two calls share the code after `syscall`, and
 * shared code cannot be patched.
 */
export function isJumpedTo(code: Buffer, to: number): boolean {
  const NEAR = 4_096;
  const [from, end] = [Math.max(0, to - NEAR), Math.min(code.length - 6, to + NEAR)];
  for (let at = from; at < end; at++) {
    const first = code[at]!;
    const isShort = (first & 0xf0) === 0x70 || first === 0xeb;
    if (isShort && at + 2 + code.readInt8(at + 1) === to) return true;
    if (first === 0xe9 && at + 5 + code.readInt32LE(at + 1) === to) return true;
    if (first === 0x0f && (code[at + 1]! & 0xf0) === 0x80 && at + 6 + code.readInt32LE(at + 2) === to)
      return true;
  }
  return false;
}

import { assemble } from '../../../local/clock/x86-64/assemble.ts';

/** A place where a program makes system calls. */
export interface CallSite {
  readonly at: number;
  /** The number of bytes that a jump replaces, and the replaced instructions before and after the `syscall`. */
  readonly length: number;
  readonly before: string;
  readonly behind: string;
  /** The code of ours in its place, which jumps `back` at its end. */
  readonly listing: (site: CallSite) => string;
}

const SYSCALL = Buffer.from([0x0f, 0x05]);

/** Places of all `syscall` instructions, and of bytes that look so, by the code that was searched. */
const known = new WeakMap<Buffer, readonly number[]>();

function syscallsIn(code: Buffer): readonly number[] {
  const found = known.get(code);
  if (found !== undefined) return found;
  const places: number[] = [];
  for (let at = code.indexOf(SYSCALL); at >= 0; at = code.indexOf(SYSCALL, at + 1)) places.push(at);
  known.set(code, places);
  return places;
}

/** The offsets at which a program has the instructions of `pattern`, which include a `syscall`. */
export function placesOf(pattern: string, code: Buffer): number[] {
  const bytes = Buffer.from(assemble(pattern).code);
  const before = bytes.indexOf(SYSCALL);
  return syscallsIn(code)
    .map((at) => at - before)
    .filter((at) => at >= 0 && code.subarray(at, at + bytes.length).equals(bytes));
}

export function lengthOf(listing: string): number {
  return assemble(listing).code.length;
}

/** Whether anything near that looks like a jump leads to a place. Compilers let two calls share what stands behind them. */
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

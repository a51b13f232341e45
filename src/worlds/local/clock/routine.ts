import { ARM64_SKEW } from './arm64/skew-code.ts';
import type { SkewCode } from './machine-code.ts';
import { BLOCK_BYTES } from './skew.ts';
import { X86_64_SKEW } from './x86-64/skew-code.ts';

/** The code for each processor, by Node's name for that. */
export const SKEW_CODE: Readonly<Partial<Record<string, SkewCode>>> = { x64: X86_64_SKEW, arm64: ARM64_SKEW };

/** Says that a vDSO was rewritten already: a child keeps what its parent had when it forked. */
export const MAGIC = new TextEncoder().encode('MOMUSCLK');

/** More than one block, so that a thread that has just read `active` finishes with the one it named. */
export const BLOCKS = 4;

/** Changes to a vDSO by which a process sees skewed clocks. */
export interface Patch {
  /** Where `bytes` go: the free end of the vDSO; offset from its beginning. */
  readonly at: number;
  readonly bytes: Uint8Array;
  /** Jumps that replace the heads of the kernel's functions; once all else is in place. */
  readonly heads: readonly { readonly at: number; readonly bytes: Uint8Array }[];
  /** No thread may stand behind the first byte of one of these when the heads are written. */
  readonly replaced: readonly { readonly from: number; readonly to: number }[];
}

/** Where a patch keeps its parameters: the number of the block in force, one byte, and the blocks. */
export function parametersOf(tail: number): {
  readonly magic: number;
  readonly active: number;
  readonly blocks: number;
} {
  const magic = tail + CODE_ROOM;
  return { magic, active: magic + 8, blocks: magic + 16 };
}

/** A cache line beyond the code, so that writing a parameter doesn't make the processor fetch the code anew. */
const CODE_ROOM = 448;

/** Bytes that a patch takes. */
export const PATCH_BYTES = CODE_ROOM + 16 + BLOCKS * BLOCK_BYTES;

/** The whole patch for a vDSO with functions at these offsets and `tail` as its first free byte. `image` is the vDSO. Throws an `Error` that names a function that it lacks. */
export function patchFor(
  image: Uint8Array,
  { offsets, tail }: { readonly offsets: Readonly<Record<string, number>>; readonly tail: number },
  block: Uint8Array,
  { functions, routine, jump }: SkewCode = SKEW_CODE[process.arch]!,
): Patch {
  const missing = functions.find((name) => offsets[name] === undefined);
  if (missing !== undefined) throw new Error(`its vDSO has no ${missing}`);
  const { magic, active, blocks } = parametersOf(tail);
  const head = offsets.clock_gettime!;
  const places = { head: head - tail, active: active - tail, blocks: blocks - tail };
  const { code, labels, moved } = routine(image.subarray(head), places);
  if (code.length > CODE_ROOM) throw new RangeError(`the routine takes ${code.length} bytes`);
  const bytes = new Uint8Array(PATCH_BYTES);
  bytes.set(code);
  bytes.set(MAGIC, magic - tail);
  bytes.set(block, blocks - tail);
  const heads = functions.map((name) => {
    const at = offsets[name]!;
    return { at, bytes: jump(image.subarray(at), tail + labels[name]! - at) };
  });
  const replaced = heads.map(({ at, bytes: { length } }) => ({
    from: at,
    to: at + (at === head ? Math.max(moved, length) : length),
  }));
  return { at: tail, bytes, heads, replaced };
}

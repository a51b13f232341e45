import { ARM64_SKEW } from './arm64/skew-code.ts';
import type { SkewCode } from './machine-code.ts';
import { BLOCK_BYTES } from './skew.ts';
import { X86_64_SKEW } from './x86-64/skew-code.ts';

/** The code generators, keyed by `process.arch`. */
export const SKEW_CODE: Readonly<Partial<Record<string, SkewCode>>> = { x64: X86_64_SKEW, arm64: ARM64_SKEW };

/** Marks a vDSO as patched. A forked child inherits its parent's patch. */
export const MAGIC = new TextEncoder().encode('MOMUSCLK');

/**
 * Number of parameter blocks. Updates rotate through them, so a thread that has just read `active` sees a consistent
 * block.
 */
export const BLOCKS = 4;

/** The changes that make a vDSO return skewed times. */
export interface Patch {
  /** Offset of `bytes`, in the unused end of the vDSO. */
  readonly at: number;
  readonly bytes: Uint8Array;
  /** Jumps that overwrite the starts of the original functions. Write them after `bytes`. */
  readonly heads: readonly { readonly at: number; readonly bytes: Uint8Array }[];
  /** While `heads` is written, no thread's program counter may be strictly inside one of these ranges. */
  readonly replaced: readonly { readonly from: number; readonly to: number }[];
}

/** Returns the offsets of the patch's data: the marker, the one-byte index of the active block, and the blocks. */
export function parametersOf(tail: number): {
  readonly magic: number;
  readonly active: number;
  readonly blocks: number;
} {
  const magic = tail + CODE_BYTES;
  return { magic, active: magic + 8, blocks: magic + 16 };
}

/**
 * Bytes reserved for code. The parameters start on a separate cache line, so updates do not force an instruction
 * refetch.
 */
const CODE_BYTES = 448;

/** Total size of a patch. */
export const PATCH_BYTES = CODE_BYTES + 16 + BLOCKS * BLOCK_BYTES;

/** Builds the patch for the vDSO `image`, whose first free byte is `tail`. Throws if a clock function is missing. */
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
  const relativeOffsets = { head: head - tail, active: active - tail, blocks: blocks - tail };
  const { code, labels, moved } = routine(image.subarray(head), relativeOffsets);
  if (code.length > CODE_BYTES) throw new RangeError(`the routine takes ${code.length} bytes`);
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

import type { AddressRange } from './frame-ranges.ts';

/** A function in the source. Its inlined copies and its instances for other types have equal fields. */
export interface SourceFunction {
  /** The qualified name, without parameters and type arguments. '' if it does not count, as when the compiler has written it. */
  readonly name: string;
  /** The path as the compiler recorded it, or '' if only a symbol is known. */
  readonly file: string;
  /** The line of its declaration, or 0. */
  readonly line: number;
}

/**
 * Machine code that belongs to a function: if any of its instructions runs, the function has run, and so has `line`. A span with
 * `start === end` belongs to the instruction at that address.
 */
export interface CodeSpan extends AddressRange {
  readonly function: SourceFunction;
  /** A line in the function's file, or 0. */
  readonly line: number;
}

/** The machine code that the compiler has emitted for one function, with all that it has inlined. Addresses are those of the linker. */
export interface CompiledFunction {
  readonly source: SourceFunction;
  /** Each begins at an instruction. The first begins at the entry. */
  readonly ranges: readonly AddressRange[];
  /** In any order. They may overlap, as the spans of an inlined function and of its caller do. */
  readonly spans: readonly CodeSpan[];
  readonly inlined: readonly InlinedCall[];
}

/**
 * `lossy` is set if the compiler may also inline a call, or a path through it, without leaving an instruction. The callee then counts
 * as run when that line of the caller has run, unless the line is 0.
 */
export type InlinedCall = readonly [
  caller: SourceFunction,
  callee: SourceFunction,
  lossy?: { readonly line: number },
];

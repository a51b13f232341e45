import { lowerBound } from '../../../core/binary-search.ts';
import type { Decoded, Decoder } from '../processors/processor.ts';
import type { AddressRange } from '../symbols/frame-ranges.ts';

/** The largest constant that a function may keep among its instructions, in bytes. */
const CONSTANT_BYTES = 16;

/** Instructions that run in sequence. A call ends a block, because it may never return. */
export interface Block {
  /** The index of its first instruction. */
  readonly first: number;
  /** Whether it may be data, which a breakpoint would corrupt. */
  readonly mayBeData: boolean;
}

/** The decoded code of a function. Positions are offsets in the decoder's buffer. */
export interface Listing {
  /** The position of each instruction, in ascending order. */
  readonly positions: readonly number[];
  readonly instructions: readonly Decoded[];
  readonly blocks: readonly Block[];
}

/**
 * Splits a function into basic blocks. `lineStarts` are the positions at which the debug information begins a line. Returns null if
 * the decoding contradicts the function's branches, so that the boundaries of its instructions are uncertain.
 */
export function basicBlocks(
  decoder: Decoder,
  ranges: readonly AddressRange[],
  lineStarts: ReadonlySet<number>,
): Listing | null {
  const positions: number[] = [];
  const instructions: Decoded[] = [];
  const targets = new Set<number>();
  const constants: number[] = [];
  const isInside = (at: number) => ranges.some(({ start, end }) => at >= start && at < end);
  let hasJumpTable = false;
  for (const { start, end } of ranges.toSorted((a, b) => a.start - b.start)) {
    targets.add(start);
    for (let at = start; at < end;) {
      const decoded = decoder.decode(at);
      if (decoded === null || at <= (positions.at(-1) ?? -1)) return null;
      const { length, flow, target, constant } = decoded;
      positions.push(at);
      instructions.push(decoded);
      if (target !== undefined && isInside(target)) targets.add(target);
      if (constant !== undefined && constant !== ranges[0]!.start && isInside(constant))
        constants.push(constant);
      hasJumpTable ||= flow === 'indirect';
      at += length;
    }
  }
  const isCode = reachable(positions, instructions, [...ranges.map(({ start }) => start), ...lineStarts]);
  const blocks: Block[] = [];
  let reachedTargets = 0;
  /** Whether the instruction follows a jump, and only an unknown edge leads to it, as for a landing pad or padding. */
  let isDetached = false;
  for (const [i, at] of positions.entries()) {
    const previous = instructions[i - 1];
    const isTarget = targets.has(at);
    if (isTarget) reachedTargets++;
    isDetached = !isTarget && (isDetached || previous?.flow === 'end' || previous?.flow === 'indirect');
    const followsBranch = previous === undefined || previous.flow !== 'next' || previous.target !== undefined;
    if (!isTarget && !followsBranch && !((hasJumpTable || isDetached) && lineStarts.has(at))) continue;
    const isConstant = !isTarget && constants.some((start) => at >= start && at < start + CONSTANT_BYTES);
    blocks.push({ first: i, mayBeData: isConstant || isCode[i] === 0 });
  }
  return reachedTargets === targets.size ? { positions, instructions, blocks } : null;
}

/** Marks the instructions that direct control flow reaches from the positions in `pending`. Assembly may have data in between. */
function reachable(
  positions: readonly number[],
  instructions: readonly Decoded[],
  pending: number[],
): Uint8Array {
  const isReached = new Uint8Array(positions.length);
  for (let at: number | undefined; (at = pending.pop()) !== undefined;)
    for (let i = lowerBound(positions, at); positions[i] === at && isReached[i] === 0; i++) {
      isReached[i] = 1;
      const { length, flow, target } = instructions[i]!;
      at += length;
      if (target !== undefined) pending.push(target);
      // A call to a later instruction of the function passes the address of the data that follows the call.
      const skipsData =
        flow === 'call' &&
        target !== undefined &&
        target > at &&
        positions[lowerBound(positions, target)] === target;
      if (flow === 'end' || flow === 'indirect' || skipsData) break;
    }
  return isReached;
}

import type { AddressRange } from '../frame-ranges.ts';
import { Cursor } from './cursor.ts';
import type { Entry } from './entry.ts';
import type { Unit } from './unit.ts';

// The addresses of an entry's code: DWARF 5, section 2.17.

/** The kinds of entries in `.debug_rnglists`. */
const RLE = {
  endOfList: 0,
  baseAddressx: 1,
  startxEndx: 2,
  startxLength: 3,
  offsetPair: 4,
  baseAddress: 5,
  startEnd: 6,
  startLength: 7,
} as const;

/** Returns the ranges in the compiler's order. They may be empty, or belong to discarded code. */
export function rangesOf(unit: Unit, { lowPc, highPc, ranges }: Entry): AddressRange[] {
  if (ranges !== undefined) {
    const base = unit.root.lowPc === undefined ? 0 : unit.address(unit.root.lowPc);
    return (unit.version < 5 ? readPairs : readList)(unit, unit.rangeList(ranges), base);
  }
  if (lowPc === undefined || highPc === undefined) return [];
  const start = unit.address(lowPc);
  return [{ start, end: highPc.kind === 'constant' ? start + highPc.raw : unit.address(highPc) }];
}

/** Reads from `.debug_ranges`, which DWARF 5 has replaced. */
function readPairs(unit: Unit, at: number, base: number): AddressRange[] {
  const cursor = new Cursor(unit.file.sections.ranges, at);
  const ranges: AddressRange[] = [];
  for (;;) {
    const start = cursor.uint(8);
    const end = cursor.uint(8);
    if (start === 0 && end === 0) return ranges;
    // The largest address, which is rounded up here, selects a new base.
    if (start === 2 ** 64) base = end;
    else ranges.push({ start: base + start, end: base + end });
  }
}

function readList(unit: Unit, at: number, base: number): AddressRange[] {
  const cursor = new Cursor(unit.file.sections.rnglists, at);
  const ranges: AddressRange[] = [];
  for (let kind: number; (kind = cursor.byte()) !== RLE.endOfList;) {
    if (kind > RLE.startLength) throw new RangeError(`unknown kind ${kind} of DWARF range`);
    if (kind === RLE.offsetPair) {
      ranges.push({ start: base + cursor.uleb(), end: base + cursor.uleb() });
      continue;
    }
    const isIndexed = kind < RLE.offsetPair;
    const address = (): number => (isIndexed ? unit.indexedAddress(cursor.uleb()) : cursor.uint(8));
    const start = address();
    if (kind === RLE.baseAddressx || kind === RLE.baseAddress) base = start;
    else if (kind === RLE.startxEndx || kind === RLE.startEnd) ranges.push({ start, end: address() });
    else ranges.push({ start, end: start + cursor.uleb() });
  }
  return ranges;
}

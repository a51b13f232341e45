import { wordAt } from '../../disk/elf.ts';
import { funcDataIn, GoTable, MODULE } from '../../symbols/go-table.ts';
import type { AddressSpace } from '../address-space.ts';

/** Offsets in `runtime.moduledata` before Go 1.16: the slice of the whole table, and that of its index. */
const OLD_MODULE = { length: 8, index: 24 };

/** A view of 64-bit words as their lower and upper halves. Scanning it is many times faster than calling `wordAt`. */
export function halvesOf(data: Buffer): Int32Array {
  return new Int32Array(data.buffer, data.byteOffset, data.length >> 2);
}

/**
 * Reads the function table of a Go program from the memory of its process. Searches the program's data for `runtime.moduledata`, which points to
 * the table. Null unless it is a program of Go 1.2 or later.
 */
export function loadedGoTable(memory: AddressSpace, data: Buffer): GoTable | null {
  const readTable = (address: number, length: number, text: number): GoTable =>
    new GoTable(memory.read(address, length), text);
  for (const at of candidatesIn(halvesOf(data))) {
    const header = wordAt(data, at + MODULE.header);
    const field = (offset: number) => wordAt(data, at + offset);
    // The index, or since Go 1.16 the names, follow the header directly.
    if (field(OLD_MODULE.index) === header + 16 && GoTable.layoutIn(memory.read(header, 4)) === 2)
      return readTable(header, field(OLD_MODULE.length), 0);
    const distance = field(MODULE.names) - header;
    if (!isHeaderSize(distance)) continue;
    const start = memory.read(header, 40);
    const layout = GoTable.layoutIn(start);
    if (layout < 2 || GoTable.namesOffsetIn(start) !== distance) continue;
    const end = field(MODULE.functions) + field(MODULE.functionBytes);
    if (layout < 18) return readTable(header, end - header, 0);
    return new GoTable(
      memory.read(header, end - header),
      field(MODULE.text),
      funcDataIn(data.subarray(at), layout),
    );
  }
  return null;
}

function isHeaderSize(bytes: number): boolean {
  return bytes >= 64 && bytes <= 128;
}

/** The offsets at which the lower halves of the words fit a `runtime.moduledata`. */
function candidatesIn(halves: Int32Array): number[] {
  const offsets: number[] = [];
  for (let at = 0; at + MODULE.text + 8 <= halves.byteLength; at += 8) {
    const header = halves[(at + MODULE.header) >> 2]!;
    // Both layouts have a slice in the first four words. The linker gives it a capacity that equals its length.
    const length = halves[(at + 16) >> 2]!;
    const second = halves[(at + MODULE.names) >> 2]!;
    const fourth = halves[(at + OLD_MODULE.index) >> 2]!;
    const isOld = second === length && ((fourth - header) | 0) === 16;
    const isNew = fourth === length && isHeaderSize((second - header) | 0);
    if (length > 0 && (isOld || isNew)) offsets.push(at);
  }
  return offsets;
}

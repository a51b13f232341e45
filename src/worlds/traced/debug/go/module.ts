import { wordAt } from '../../disk/elf.ts';
import { GoTable, MODULE } from '../../symbols/go-table.ts';
import type { AddressSpace } from '../address-space.ts';

/** Offsets in `runtime.moduledata` before Go 1.16: the slice of the whole table, and that of its index. */
const OLD_MODULE = { length: 8, index: 24 };

/**
 * Reads the function table of a Go program from the memory of its process. Searches the program's data for `runtime.moduledata`, which points to
 * the table. Null unless it is a program of Go 1.`oldest` or later.
 */
export function loadedGoTable(memory: AddressSpace, data: Buffer, oldest = 2): GoTable | null {
  for (let at = 0; at + MODULE.text + 8 <= data.length; at += 8) {
    const field = (offset: number) => wordAt(data, at + offset);
    const header = field(MODULE.header);
    // The index, or since Go 1.16 the names, follow the header directly.
    if (
      oldest < 16 &&
      field(OLD_MODULE.index) === header + 16 &&
      GoTable.layoutIn(memory.read(header, 4)) === 2
    )
      return new GoTable(memory.read(header, field(OLD_MODULE.length)), 0);
    const distance = field(MODULE.names) - header;
    if (distance < 64 || distance > 128) continue;
    const start = memory.read(header, 40);
    const layout = GoTable.layoutIn(start);
    if (layout < oldest || GoTable.namesOffsetIn(start) !== distance) continue;
    const end = field(MODULE.functions) + field(MODULE.functionBytes);
    return new GoTable(memory.read(header, end - header), layout < 18 ? 0 : field(MODULE.text));
  }
  return null;
}

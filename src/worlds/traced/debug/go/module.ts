import { wordAt } from '../../disk/elf.ts';
import { GoTable, MODULE } from '../../symbols/go-table.ts';
import type { AddressSpace } from '../address-space.ts';

/**
 * Reads the function table of a Go program from the memory of its process. Searches the program's data for `runtime.moduledata`, which points to
 * the table. Null unless it is a program of Go 1.18 or later.
 */
export function loadedGoTable(memory: AddressSpace, data: Buffer): GoTable | null {
  for (let at = 0; at + MODULE.text + 8 <= data.length; at += 8) {
    const field = (offset: number) => wordAt(data, at + offset);
    const header = field(MODULE.header);
    // The names follow the header directly.
    const distance = field(MODULE.names) - header;
    if (distance < 72 || distance > 128 || GoTable.namesOffsetIn(memory.read(header, 40)) !== distance)
      continue;
    const end = field(MODULE.functions) + field(MODULE.functionBytes);
    return new GoTable(memory.read(header, end - header), field(MODULE.text));
  }
  return null;
}

import { lastAtMost } from '../../../core/binary-search.ts';
import { type ElfTables, stringAt, wordAt } from '../disk/elf.ts';

const [SHT_SYMTAB, SHT_DYNSYM] = [2, 11];
const [STT_FUNC, STT_GNU_IFUNC] = [2, 10];
const SYMBOL_BYTES = 24;

/** A function, with addresses as the linker assigned them. */
export interface FunctionSymbol {
  readonly name: string;
  readonly start: number;
  readonly end: number;
}

interface Entry {
  readonly start: number;
  readonly end: number;
  readonly strings: Buffer;
  readonly nameAt: number;
}

/** The functions in `.symtab` and `.dynsym` (elf(5)). */
export class SymbolTable {
  /** The addresses of functions whose size is not given. */
  readonly unsized: number[] = [];
  private readonly entries: Entry[] = [];

  constructor({ sections, read }: ElfTables) {
    for (const section of sections) {
      const linked = sections[section.link];
      if ((section.type !== SHT_SYMTAB && section.type !== SHT_DYNSYM) || linked === undefined) continue;
      const [symbols, strings] = [read(section), read(linked)];
      for (let at = 0; at + SYMBOL_BYTES <= symbols.length; at += SYMBOL_BYTES) {
        const type = symbols[at + 4]! & 0xf;
        const isDefined = symbols.readUInt16LE(at + 6) !== 0;
        const [start, size] = [wordAt(symbols, at + 8), wordAt(symbols, at + 16)];
        if ((type !== STT_FUNC && type !== STT_GNU_IFUNC) || !isDefined) continue;
        if (size === 0) this.unsized.push(start);
        else this.entries.push({ start, end: start + size, strings, nameAt: symbols.readUInt32LE(at) });
      }
    }
    this.entries.sort((a, b) => a.start - b.start);
  }

  /** The functions with a size whose address `isWanted` accepts, in order and without their aliases. */
  all(isWanted: (address: number) => boolean): FunctionSymbol[] {
    const starts = new Set(this.entries.map(({ start }) => start).filter(isWanted));
    return [...starts].flatMap((start) => this.at(start) ?? []);
  }

  /** The function that contains an address. Among aliases the shortest name wins: `write`, not `__write`. */
  at(address: number): FunctionSymbol | null {
    const { entries } = this;
    const last = lastAtMost(entries.length, (i) => entries[i]!.start, address);
    let found: FunctionSymbol | null = null;
    for (let i = last; i >= 0 && entries[i]!.start === entries[last]!.start; i--) {
      const { start, end, strings, nameAt } = entries[i]!;
      const name = stringAt(strings, nameAt).replace(/@.*/, '');
      if (address < end && name !== '' && (found === null || name.length <= found.name.length))
        found = { name, start, end };
    }
    return found;
  }
}

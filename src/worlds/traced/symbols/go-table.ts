import { lastAtMost } from '../../../core/binary-search.ts';
import { type ElfTables, stringAt, wordAt } from '../disk/elf.ts';
import type { FunctionSymbol } from './symbol-table.ts';

/** The Go release that introduced each layout of the table, by its magic number. */
const LAYOUTS: Readonly<Record<number, number>> = {
  4294967291: 2,
  4294967290: 16,
  4294967280: 18,
  4294967281: 20,
};
const HEADER_BYTES = 72;
const SHT_RELA = 4;
/** Offset of the field `text` in `runtime.moduledata`. */
const MODULE_TEXT = 176;

/** Go's table of functions, `.gopclntab`. The runtime needs it, so stripped programs have it too (golang.org/s/go12symtab, and `runtime/symtab.go`). */
export class GoTable {
  private readonly bytes: Buffer;
  private readonly layout: number;
  private readonly count: number;
  /** The address that function entries are relative to. */
  private readonly text: number;
  private readonly names: number;
  private readonly index: number;

  /** Null if the file is not a Go program. */
  static of(elf: ElfTables): GoTable | null {
    const found = findTable(elf);
    return found === null ? null : new GoTable(elf, found.bytes, found.address);
  }

  private constructor(elf: ElfTables, bytes: Buffer, address: number) {
    this.bytes = bytes;
    this.layout = LAYOUTS[bytes.readUInt32LE(0)]!;
    this.count = wordAt(bytes, 8);
    this.text = this.layout >= 18 ? wordAt(bytes, 24) || textStart(elf, address + 24) : 0;
    const offsets = this.layout >= 18 ? 32 : 24;
    this.names = this.layout >= 16 ? wordAt(bytes, offsets) : 0;
    this.index = this.layout >= 16 ? wordAt(bytes, offsets + 32) : 16;
  }

  /** The function that contains an address. */
  at(address: number): FunctionSymbol | null {
    // The index has one more entry than there are functions: the end of the last function.
    const i = lastAtMost(this.count + 1, (each) => this.startOf(each), address);
    if (i < 0 || i === this.count) return null;
    const name = stringAt(this.bytes, this.names + this.bytes.readInt32LE(this.fieldsOf(i)));
    return { name, start: this.startOf(i), end: this.startOf(i + 1) };
  }

  private indexWord(i: number): number {
    const { bytes, index } = this;
    return this.layout >= 18 ? bytes.readUInt32LE(index + 4 * i) : wordAt(bytes, index + 8 * i);
  }

  private startOf(i: number): number {
    return this.text + this.indexWord(2 * i);
  }

  /** Offset of a function's 32-bit fields, which follow its entry address. */
  private fieldsOf(i: number): number {
    return (this.layout >= 16 ? this.index : 0) + this.indexWord(2 * i + 1) + (this.layout >= 18 ? 4 : 8);
  }
}

function isHeader(bytes: Buffer, at: number): boolean {
  return (
    at + HEADER_BYTES <= bytes.length &&
    bytes.readUInt32LE(at) in LAYOUTS &&
    bytes.readUInt16LE(at + 4) === 0 &&
    (bytes[at + 6] === 1 || bytes[at + 6] === 4) &&
    bytes[at + 7] === 8 &&
    wordAt(bytes, at + 8) > 0 &&
    wordAt(bytes, at + 8) < (bytes.length - at) / 8
  );
}

function findTable({ sections, read }: ElfTables): { bytes: Buffer; address: number } | null {
  // An external linker merges the table of a position-independent program into .data.rel.ro.
  const isGo = sections.some(({ name }) => name === '.go.buildinfo' || name === '.note.go.buildid');
  const section =
    sections.find(({ name }) => name.endsWith('.gopclntab')) ??
    sections.find(({ name }) => isGo && name === '.data.rel.ro');
  if (section === undefined) return null;
  const bytes = read(section);
  for (let at = 0; at < bytes.length; at += 8)
    if (isHeader(bytes, at)) return { bytes: bytes.subarray(at), address: section.address + at };
  return null;
}

/** The address of `runtime.text` where the header has zero: a relocation fills the field in, or only the module data has it. */
function textStart({ sections, read }: ElfTables, field: number): number {
  const module = sections.find(({ name }) => name === '.go.module');
  const stored = module === undefined ? 0 : wordAt(read(module), MODULE_TEXT);
  if (stored !== 0) return stored;
  const target = module === undefined ? field : module.address + MODULE_TEXT;
  for (const relocations of sections.filter(({ type }) => type === SHT_RELA).map(read))
    for (let at = 0; at + 24 <= relocations.length; at += 24)
      if (wordAt(relocations, at) === target) return wordAt(relocations, at + 16);
  return sections.find(({ name }) => name === '.text')?.address ?? 0;
}

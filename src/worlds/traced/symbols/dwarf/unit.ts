import { lastAtMost } from '../../../../core/binary-search.ts';
import { stringAt } from '../../disk/elf.ts';
import { Cursor } from './cursor.ts';
import { type Abbreviation, type Entry, readAbbreviations, readEntry, type Value } from './entry.ts';
import type { Format } from './forms.ts';
import type { Sections } from './sections.ts';

const [DW_UT_TYPE, DW_UT_SKELETON, DW_UT_SPLIT_COMPILE, DW_UT_SPLIT_TYPE] = [2, 4, 5, 6];

/** The location of an entry. */
export interface Reference {
  readonly unit: Unit;
  /** The offset in `.debug_info`. */
  readonly at: number;
}

/** The units of one file. */
export class DebugInfo {
  readonly sections: Sections;
  /** The file that dwz has moved shared entries and strings into. */
  readonly supplementary: DebugInfo | null;
  private readonly starts: number[] = [];
  /** Only units that other units refer to stay in memory. */
  private readonly referenced = new Map<number, Unit>();
  /** The last table of abbreviations. After dwz or LLVM's LTO, many units have the same table. */
  private last: { readonly key: string; readonly table: Abbreviation[] } | null = null;

  constructor(sections: Sections, supplementary: DebugInfo | null) {
    this.sections = sections;
    this.supplementary = supplementary;
    const cursor = new Cursor(sections.info, 0);
    while (cursor.at < sections.info.length) {
      this.starts.push(cursor.at);
      cursor.at = cursor.initialLength().end;
    }
  }

  *units(): Generator<Unit> {
    for (const start of this.starts) yield this.referenced.get(start) ?? new Unit(this, start);
  }

  /** Returns the unit that contains an offset. */
  unitAt(at: number): Unit {
    const start = this.starts[lastAtMost(this.starts.length, (i) => this.starts[i]!, at)];
    if (start === undefined) throw new RangeError('a DWARF reference leads to no unit');
    return this.referenced.getOrInsertComputed(start, () => new Unit(this, start));
  }

  abbreviationsAt(at: number, format: Format): Abbreviation[] {
    const key = `${at} ${format.version} ${format.offsetSize}`;
    if (this.last?.key !== key)
      this.last = { key, table: readAbbreviations(this.sections.abbrev, at, format) };
    return this.last.table;
  }
}

/** A unit of `.debug_info` (DWARF 5, section 7.5.1). It resolves the values of its entries. */
export class Unit implements Format {
  readonly file: DebugInfo;
  readonly start: number;
  readonly end: number;
  readonly version: number;
  readonly offsetSize: number;
  readonly addressSize: number;
  /** The offset of the root entry. */
  readonly rootAt: number;
  readonly tag: number;
  readonly root: Entry;
  private readonly abbreviations: readonly Abbreviation[];

  constructor(file: DebugInfo, start: number) {
    this.file = file;
    this.start = start;
    const cursor = new Cursor(file.sections.info, start);
    ({ end: this.end, offsetSize: this.offsetSize } = cursor.initialLength());
    this.version = cursor.uint(2);
    if (this.version < 2 || this.version > 5) throw new RangeError(`unknown DWARF version ${this.version}`);
    let abbreviationsAt: number;
    if (this.version === 5) {
      const type = cursor.byte();
      this.addressSize = cursor.byte();
      abbreviationsAt = cursor.uint(this.offsetSize);
      if (type === DW_UT_SKELETON || type === DW_UT_SPLIT_COMPILE) cursor.at += 8;
      if (type === DW_UT_TYPE || type === DW_UT_SPLIT_TYPE) cursor.at += 8 + this.offsetSize;
    } else {
      abbreviationsAt = cursor.uint(this.offsetSize);
      this.addressSize = cursor.byte();
    }
    if (this.addressSize !== 8) throw new RangeError(`unsupported DWARF address size ${this.addressSize}`);
    this.abbreviations = file.abbreviationsAt(abbreviationsAt, this);
    this.rootAt = cursor.at;
    const root = cursor.at < this.end ? this.next(cursor) : null;
    this.tag = root?.tag ?? 0;
    this.root = root === null ? {} : readEntry(cursor, root, this);
  }

  /** Reads the code that begins an entry. Returns null at the end of a list of siblings. */
  next(cursor: Cursor): Abbreviation | null {
    const code = cursor.uleb();
    if (code === 0) return null;
    const abbreviation = this.abbreviations[code];
    if (abbreviation === undefined) throw new RangeError(`unknown DWARF abbreviation ${code}`);
    return abbreviation;
  }

  entryAt(at: number): Entry {
    const cursor = new Cursor(this.file.sections.info, at);
    const abbreviation = at < this.end ? this.next(cursor) : null;
    if (abbreviation === null) throw new RangeError('a DWARF reference leads to no entry');
    return readEntry(cursor, abbreviation, this);
  }

  /** Returns '' for a missing value. `inline` is the section that the value was read from. */
  string(value: Value | undefined, inline: Buffer = this.file.sections.info): string {
    const { str, line_str, str_offsets } = this.file.sections;
    switch (value?.kind) {
      case 'inline-string':
        return stringAt(inline, value.raw);
      case 'string-offset':
        return stringAt(str, value.raw);
      case 'line-string-offset':
        return stringAt(line_str, value.raw);
      case 'string-index':
        return stringAt(str, element(str_offsets, this.root.strOffsetsBase, value.raw, this.offsetSize));
      case 'supplementary-string-offset':
        return stringAt(this.supplementary().sections.str, value.raw);
      default:
        return '';
    }
  }

  address({ kind, raw }: Value): number {
    return kind === 'address-index' ? this.indexedAddress(raw) : raw;
  }

  indexedAddress(index: number): number {
    return element(this.file.sections.addr, this.root.addrBase, index, this.addressSize);
  }

  /** Returns the offset of a range list in its section. */
  rangeList({ kind, raw }: Value): number {
    if (kind !== 'list-index') return raw;
    const base = this.root.rnglistsBase;
    return (base?.raw ?? 0) + element(this.file.sections.rnglists, base, raw, this.offsetSize);
  }

  /** Returns null for a missing value, and for the signature of a type unit. */
  reference(value: Value | undefined): Reference | null {
    switch (value?.kind) {
      case 'unit-reference':
        return { unit: this, at: this.start + value.raw };
      case 'file-reference': {
        const isLocal = value.raw >= this.start && value.raw < this.end;
        return { unit: isLocal ? this : this.file.unitAt(value.raw), at: value.raw };
      }
      case 'supplementary-reference':
        return { unit: this.supplementary().unitAt(value.raw), at: value.raw };
      default:
        return null;
    }
  }

  private supplementary(): DebugInfo {
    if (this.file.supplementary === null)
      throw new RangeError('the supplementary debug file of dwz is missing');
    return this.file.supplementary;
  }
}

function element(table: Buffer, base: Value | undefined, index: number, size: number): number {
  return new Cursor(table, (base?.raw ?? 0) + index * size).uint(size);
}

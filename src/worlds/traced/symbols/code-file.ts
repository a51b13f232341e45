import { statSync } from 'node:fs';
import { type Segment, withElfTables } from '../disk/elf.ts';
import { type FrameRule, FrameTable } from './frame-table.ts';
import { GoTable } from './go-table.ts';
import { SymbolTable } from './symbol-table.ts';

const PT_LOAD = 1;
/** The tables of a large program take tens of megabytes, and a campaign may see new copies of it in each run. */
const CACHED_FILES = 32;

interface Tables {
  readonly segments: readonly Segment[];
  readonly symbols: SymbolTable;
  readonly go: GoTable | null;
  readonly frames: FrameTable;
}

/** The facts about one instruction. */
export interface CodePlace {
  /** From Go's `.gopclntab`, `.symtab` or `.dynsym`; null if no symbol covers it. C++ and Rust names stay mangled. */
  readonly function: string | null;
  /** See `FrameTable.ruleAt`. */
  readonly rule: FrameRule | 'unknown' | null;
}

const UNKNOWN: CodePlace = { function: null, rule: 'unknown' };

const cache = new Map<string, CodeFile>();

/** The symbols and unwind tables of an executable or library. A file that is missing, damaged or not ELF has none. */
export class CodeFile {
  private readonly tables: Tables | null;
  private readonly places = new Map<number, CodePlace>();

  private constructor(tables: Tables | null) {
    this.tables = tables;
  }

  /** Files are cached until they change. */
  static open(path: string): CodeFile {
    return unlessDamaged(new CodeFile(null), () => {
      const { dev, ino, size, ctimeMs } = statSync(path);
      const key = `${dev}:${ino}:${size}:${ctimeMs}`;
      const file = cache.get(key) ?? new CodeFile(tablesOf(path));
      cache.delete(key);
      cache.set(key, file);
      if (cache.size > CACHED_FILES) cache.delete(cache.keys().next().value!);
      return file;
    });
  }

  at(fileOffset: number): CodePlace {
    let place = this.places.get(fileOffset);
    if (place === undefined) {
      place = unlessDamaged(UNKNOWN, () => this.lookUp(fileOffset));
      this.places.set(fileOffset, place);
    }
    return place;
  }

  private lookUp(fileOffset: number): CodePlace {
    const { tables } = this;
    const segment = tables?.segments.find(({ at, length }) => fileOffset >= at && fileOffset < at + length);
    if (tables === null || segment === undefined) return UNKNOWN;
    const address = fileOffset - segment.at + segment.address;
    const symbol = tables.go?.at(address) ?? tables.symbols.at(address);
    return { function: symbol?.name ?? null, rule: tables.frames.ruleAt(address) };
  }
}

function tablesOf(path: string): Tables | null {
  return withElfTables(path, (elf) => ({
    segments: elf.segments.filter(({ type }) => type === PT_LOAD),
    symbols: new SymbolTable(elf),
    go: GoTable.of(elf),
    frames: new FrameTable(elf),
  }));
}

function unlessDamaged<T>(fallback: T, read: () => T): T {
  try {
    return read();
  } catch (error) {
    // Errors of the file system and reads beyond a table have a code.
    if ((error as NodeJS.ErrnoException).code === undefined) throw error;
    return fallback;
  }
}

import { statSync } from 'node:fs';
import { type Segment, withElfTables } from '../disk/elf.ts';
import { type FrameRule, FrameTable } from './frame-table.ts';
import { GoTable } from './go-table.ts';
import { SymbolTable } from './symbol-table.ts';

const PT_LOAD = 1;
/** The cache is limited, because the tables of a large program take tens of megabytes and a campaign may see new copies in each run. */
const CACHED_FILES = 32;

interface Tables {
  readonly segments: readonly Segment[];
  readonly symbols: SymbolTable;
  readonly go: GoTable | null;
  readonly frames: FrameTable;
}

/** The function and the unwind rule at one instruction. */
export interface CodeInfo {
  /**
   * The function's name, from Go's `.gopclntab`, `.symtab` or `.dynsym`. Null if no symbol covers the instruction. C++ and Rust
   * names stay mangled.
   */
  readonly function: string | null;
  /** Whether a Go function is outside the project of `main.main`. Always false for other languages. */
  readonly isDependency: boolean;
  /** See `FrameTable.ruleAt`. */
  readonly rule: FrameRule | 'unknown' | null;
}

const UNKNOWN: CodeInfo = { function: null, isDependency: false, rule: 'unknown' };

const cache = new Map<string, CodeFile>();

/** The symbols and unwind tables of an executable or library. A file that is missing, damaged or not ELF has none. */
export class CodeFile {
  private readonly tables: Tables | null;
  private readonly lookups = new Map<number, CodeInfo>();

  private constructor(tables: Tables | null) {
    this.tables = tables;
  }

  /** Opens a file, or returns it from the cache if it has not changed. */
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

  at(fileOffset: number): CodeInfo {
    let place = this.lookups.get(fileOffset);
    if (place === undefined) {
      place = unlessDamaged(UNKNOWN, () => this.lookUp(fileOffset));
      this.lookups.set(fileOffset, place);
    }
    return place;
  }

  /** Like `at`, but slower: it also finds unwind rules that have no index. */
  search(fileOffset: number): CodeInfo {
    return unlessDamaged(UNKNOWN, () => this.lookUp(fileOffset, true));
  }

  private lookUp(fileOffset: number, searches = false): CodeInfo {
    const { tables } = this;
    const segment = tables?.segments.find(({ at, length }) => fileOffset >= at && fileOffset < at + length);
    if (tables === null || segment === undefined) return UNKNOWN;
    const address = fileOffset - segment.at + segment.address;
    const symbol = tables.go?.at(address) ?? tables.symbols.at(address);
    const rule = tables.frames.ruleAt(address) ?? (searches ? tables.frames.searchRule(address) : null);
    const isDependency = unlessDamaged(false, () => tables.go?.isDependency(address) ?? false);
    return { function: symbol?.name ?? null, isDependency, rule };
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

/** Returns `fallback` if `read` fails because a file is missing or its tables are damaged. */
export function unlessDamaged<T>(fallback: T, read: () => T): T {
  try {
    return read();
  } catch (error) {
    // Use the fallback only for file system errors and for reads beyond a table. Both have an error code.
    if ((error as NodeJS.ErrnoException).code === undefined) throw error;
    return fallback;
  }
}

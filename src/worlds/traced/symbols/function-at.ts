import { statSync } from 'node:fs';
import { type Segment, withElfTables } from '../disk/elf.ts';
import { GoTable } from './go-table.ts';
import { SymbolTable } from './symbol-table.ts';

const PT_LOAD = 1;
/** The tables of a large program take tens of megabytes, and a campaign may see new copies of it in each run. */
const CACHED_FILES = 32;

interface Symbols {
  readonly segments: readonly Segment[];
  readonly table: SymbolTable;
  readonly go: GoTable | null;
}

const cache = new Map<string, Symbols | null>();

/**
 * The name of the function at an offset in an executable or library, from Go's `.gopclntab`, `.symtab` or `.dynsym`. C++ and Rust names stay mangled.
 * Null if no symbol covers the offset, or if the file is missing, damaged or not ELF. Tables are cached until the file changes.
 */
export function functionAt(file: string, fileOffset: number): string | null {
  try {
    const symbols = symbolsOf(file);
    const segment = symbols?.segments.find(({ at, length }) => fileOffset >= at && fileOffset < at + length);
    if (symbols === null || segment === undefined) return null;
    const address = fileOffset - segment.at + segment.address;
    return (symbols.go?.at(address) ?? symbols.table.at(address))?.name ?? null;
  } catch (error) {
    // Errors of the file system and reads beyond a table have a code.
    if ((error as NodeJS.ErrnoException).code === undefined) throw error;
    return null;
  }
}

function symbolsOf(file: string): Symbols | null {
  const { dev, ino, size, ctimeMs } = statSync(file);
  const key = `${dev}:${ino}:${size}:${ctimeMs}`;
  let symbols = cache.get(key);
  if (symbols === undefined)
    symbols = withElfTables(file, (elf) => ({
      segments: elf.segments.filter(({ type }) => type === PT_LOAD),
      table: new SymbolTable(elf),
      go: GoTable.of(elf),
    }));
  cache.delete(key);
  cache.set(key, symbols);
  if (cache.size > CACHED_FILES) cache.delete(cache.keys().next().value!);
  return symbols;
}

import { lastAtMost } from '../../../core/binary-search.ts';
import type { ProgramTable, TableFunction } from '../../../core/code-coverage/program-table.ts';
import { EVENTS, THREAD } from '../../../core/determinism/thread-state.ts';
import { type ElfTables, withElfTables } from '../disk/elf.ts';
import { PROCESSOR } from '../processors/this-processor.ts';
import type { CompiledFunction } from '../symbols/compiled-function.ts';
import { demangle } from '../symbols/demangle.ts';
import { dwarfFunctions } from '../symbols/dwarf/functions.ts';
import { dwarfBytesIn } from '../symbols/dwarf/sections.ts';
import type { AddressRange } from '../symbols/frame-ranges.ts';
import { goFunctions } from '../symbols/go-functions.ts';
import { GoTable } from '../symbols/go-table.ts';
import { type FunctionSymbol, SymbolTable } from '../symbols/symbol-table.ts';
import { type CodeSegment, ProbeBuilder, type Probes } from './probes.ts';
import { goScope, isIgnoredNativeFile, nativeScope, type Scope } from './scope.ts';

const SHF_EXECINSTR = 4;

/** The exported functions of a stripped program stand for it only if they have this share of its code. */
const MIN_EXPORTED_SHARE = 1 / 4;

/** Beside code with lines, fewer functions without lines are startup code. */
const MIN_UNDESCRIBED = 20;

/** The analysis needs more memory than the debug information has bytes. */
const MAX_DWARF_BYTES = 2 ** 31;

export class TooLargeError extends Error {}

export interface Analysis {
  readonly table: ProgramTable;
  readonly probes: Probes;
}

/**
 * Finds the functions, lines and probes of an ELF file, from Go's function table, from DWARF, or else from symbols. Returns null if it has
 * none of them. Throws a `RangeError` if they are damaged, or a `TooLargeError`.
 */
export function analyse(path: string, debugFile: string | null): Analysis | null {
  return withElfTables(path, (elf) => {
    const go = GoTable.of(elf);
    if (go !== null) {
      const declared = Array.from({ length: go.count }, (_, i) => go.declarationOf(i));
      const fileOf = (wanted: string) => declared.find(({ name }) => name === wanted)?.file ?? '';
      return build(elf, goFunctions(elf, go), goScope(fileOf('main.main'), fileOf('runtime.main')));
    }
    if (debugFile !== null && dwarfBytesIn(debugFile) > MAX_DWARF_BYTES) throw new TooLargeError();
    const analysis = build(elf, nativeFunctions(elf, debugFile), nativeScope);
    if (analysis === null) return null;
    return { ...analysis, table: { ...analysis.table, functions: withOwnCode(analysis.table.functions) } };
  });
}

/** A program may have debug information for only a part of its code. */
function* nativeFunctions(elf: ElfTables, debugFile: string | null): Iterable<CompiledFunction> {
  const described: AddressRange[] = [];
  let hasLines = false;
  for (const compiled of debugFile === null
    ? []
    : dwarfFunctions(debugFile, isIgnoredNativeFile, described)) {
    hasLines ||= nativeScope(compiled.source) !== null;
    yield compiled;
  }
  described.sort((a, b) => a.start - b.start);
  const others = symbolsOf(elf, (start) => {
    const range = described[lastAtMost(described.length, (i) => described[i]!.start, start)];
    return range === undefined || start >= range.end;
  });
  const functions = others.flatMap(functionOf).filter(({ source }) => nativeScope(source) !== null);
  if (!hasLines || functions.length >= MIN_UNDESCRIBED) yield* functions;
}

/** The server's own code has lines if its `main` has, and is in the package of `main` if `cargo install` has built it among its dependencies. */
function withOwnCode(functions: readonly TableFunction[]): TableFunction[] {
  const withLines = functions.filter(({ file }) => file !== '');
  const main = withLines.find(({ name }) => /^(?:\w+::)?main$/.test(name));
  const hasOwnLines = main !== undefined || 2 * withLines.length > functions.length;
  return functions.map(({ isLibrary, ...rest }) => {
    const isBesideMain = main?.isLibrary && rest.package.startsWith(main.package);
    const isOwn = (rest.file !== '') === hasOwnLines && (!isLibrary || isBesideMain);
    return isOwn ? rest : { ...rest, isLibrary: true };
  });
}

function build(elf: ElfTables, functions: Iterable<CompiledFunction>, scope: Scope): Analysis | null {
  const segments = codeSectionsOf(elf).map((section): CodeSegment => {
    const bytes = elf.read(section);
    return { ...section, bytes, decoder: PROCESSOR.instructions.decoder(bytes) };
  });
  const builder = new ProbeBuilder(scope);
  for (const compiled of functions) {
    // A large program takes seconds, which must not look like a hang.
    THREAD.signs[EVENTS]!++;
    const segment = segments.find(({ address, bytes }) =>
      compiled.ranges.every(({ start, end }) => start >= address && end <= address + bytes.length),
    );
    if (segment !== undefined && compiled.ranges.length > 0) builder.add(compiled, segment);
  }
  return builder.finish();
}

/** The sections with machine code. Neighbours are merged, because the cold part of a function may be in another section. */
function codeSectionsOf({ sections }: ElfTables): { address: number; at: number; length: number }[] {
  const code = sections.filter(({ flags }) => (flags & SHF_EXECINSTR) !== 0);
  return [...Map.groupBy(code, ({ address, at }) => address - at)].map(([shift, neighbours]) => {
    const at = Math.min(...neighbours.map((section) => section.at));
    const end = Math.max(...neighbours.map((section) => section.at + section.length));
    return { address: at + shift, at, length: end - at };
  });
}

function symbolsOf(elf: ElfTables, isWanted: (address: number) => boolean): readonly FunctionSymbol[] {
  const symbols = new SymbolTable(elf).all(isWanted);
  const named = symbols.reduce((sum, { start, end }) => sum + end - start, 0);
  const all = codeSectionsOf(elf).reduce((sum, { length }) => sum + length, 0);
  const isStripped = !elf.sections.some(({ name }) => name === '.symtab');
  return isStripped && named < MIN_EXPORTED_SHARE * all ? [] : symbols;
}

/** The cold part of a function is no function, and its other copies have suffixes such as `.isra.0`. */
function functionOf({ name: symbol, start, end }: FunctionSymbol): CompiledFunction[] {
  if (/\.cold(?:\.\d+)?$/.test(symbol)) return [];
  const name = demangle(symbol).replace(/\.(?:isra|part|constprop|lto_priv|llvm|localalias)\b.*/, '');
  return [{ source: { name, file: '', line: 0 }, ranges: [{ start, end }], spans: [], inlined: [] }];
}

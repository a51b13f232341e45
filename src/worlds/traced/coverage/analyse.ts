import type { ProgramTable } from '../../../core/code-coverage/program-table.ts';
import { EVENTS, THREAD } from '../../../core/determinism/thread-state.ts';
import { type ElfTables, withElfTables } from '../disk/elf.ts';
import { PROCESSOR } from '../processors/this-processor.ts';
import type { CompiledFunction } from '../symbols/compiled-function.ts';
import { demangle } from '../symbols/demangle.ts';
import { dwarfFunctions } from '../symbols/dwarf/functions.ts';
import { dwarfBytesIn } from '../symbols/dwarf/sections.ts';
import { goFunctions } from '../symbols/go-functions.ts';
import { GoTable } from '../symbols/go-table.ts';
import { SymbolTable } from '../symbols/symbol-table.ts';
import { type CodeSegment, ProbeBuilder, type Probes } from './probes.ts';
import { goScope, isIgnoredNativeFile, nativeScope, type Scope } from './scope.ts';

const SHF_EXECINSTR = 4;

/** The exported functions of a stripped program stand for it only if they have this share of its code. */
const MIN_EXPORTED_SHARE = 1 / 4;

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
    const described = debugFile === null ? [] : dwarfFunctions(debugFile, isIgnoredNativeFile);
    const withLines = withOwnMain(build(elf, described, nativeScope));
    // A release build may have debug information only from its runtime, or from a dependency.
    if (withLines?.table.functions.some(({ isLibrary }) => !isLibrary)) return withLines;
    return build(elf, symbolFunctions(elf), nativeScope) ?? withLines;
  });
}

/** `cargo install` builds a server among its dependencies. The package of `main`, and those named after it, are the server's own. */
function withOwnMain(analysis: Analysis | null): Analysis | null {
  const main = analysis?.table.functions.find(({ name }) => /^(?:\w+::)?main$/.test(name));
  if (analysis === null || !main?.isLibrary) return analysis;
  const functions = analysis.table.functions.map(({ isLibrary, ...rest }) =>
    isLibrary && !rest.package.startsWith(main.package) ? { ...rest, isLibrary } : rest,
  );
  return { ...analysis, table: { ...analysis.table, functions } };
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

function symbolFunctions(elf: ElfTables): CompiledFunction[] {
  const symbols = new SymbolTable(elf).all();
  const named = symbols.reduce((sum, { start, end }) => sum + end - start, 0);
  const all = codeSectionsOf(elf).reduce((sum, { length }) => sum + length, 0);
  const isStripped = !elf.sections.some(({ name }) => name === '.symtab');
  if (isStripped && named < MIN_EXPORTED_SHARE * all) return [];
  // The cold part of a function is no function, and its other copies have suffixes such as `.isra.0`.
  return symbols
    .filter(({ name }) => !/\.cold(?:\.\d+)?$/.test(name))
    .map(({ name, start, end }) => ({
      source: {
        name: demangle(name).replace(/\.(?:isra|part|constprop|lto_priv|llvm|localalias)\b.*/, ''),
        file: '',
        line: 0,
      },
      ranges: [{ start, end }],
      spans: [],
      inlined: [],
    }));
}

import { withElfTables } from '../../disk/elf.ts';
import type { CompiledFunction, SourceFunction } from '../compiled-function.ts';
import { supplementaryFileOf } from '../debug-file.ts';
import { demangle } from '../demangle.ts';
import type { AddressRange } from '../frame-ranges.ts';
import { SymbolTable } from '../symbol-table.ts';
import { type Declaration, Declarations } from './declarations.ts';
import { TAG } from './entry.ts';
import { type Instance, instancesOf } from './instances.ts';
import { LineTable, type Row } from './line-table.ts';
import { readSections } from './sections.ts';
import { SourceFunctions } from './source-functions.ts';
import { compile, type UnitSources } from './spans.ts';
import { DebugInfo, type Unit } from './unit.ts';

/** DW_LANG_Assembly and DW_LANG_Mips_Assembler, which assemblers use for all architectures. */
const ASSEMBLY: readonly (number | undefined)[] = [0x31, 0x8001];

/**
 * Yields the functions that a file's DWARF describes, one compilation unit at a time. If the linker has merged identical
 * functions, they have the same ranges. The functions of a source file that `ignores` accepts have no names, and may be left out.
 * Adds all code that has lines to `described`.
 * @throws RangeError if the data is damaged or has an unknown format.
 */
export function* dwarfFunctions(
  debugFile: string,
  ignores: (file: string) => boolean,
  described: AddressRange[],
): Generator<CompiledFunction> {
  const path = supplementaryFileOf(debugFile);
  const supplementary = path === null ? null : new DebugInfo(readSections(path), null);
  const declarations = new Declarations();
  const reader = new FunctionReader(debugFile, declarations, new SourceFunctions(declarations, ignores));
  for (const unit of new DebugInfo(readSections(debugFile), supplementary).units()) {
    const isCompiled = unit.tag === TAG.compileUnit || unit.tag === TAG.skeletonUnit;
    if (isCompiled && !ASSEMBLY.includes(unit.root.language?.raw)) yield* reader.functionsOf(unit, described);
    declarations.forget(unit);
  }
}

class FunctionReader {
  private readonly path: string;
  private readonly declarations: Declarations;
  private readonly sources: SourceFunctions;
  /** By address. */
  private readonly emitted = new Map<number, SourceFunction>();
  private symbols: SymbolTable | undefined;

  constructor(path: string, declarations: Declarations, sources: SourceFunctions) {
    this.declarations = declarations;
    this.sources = sources;
    this.path = path;
  }

  *functionsOf(unit: Unit, withLines: AddressRange[]): Generator<CompiledFunction> {
    const { declarations, sources } = this;
    const header = declarations.lineHeaderOf(unit);
    if (header === null) return;
    const { sections } = unit.file;
    const lines = new LineTable(header, sections);
    if (lines.sequences.length === 0) return;
    for (const sequence of lines.sequences) withLines.push(sequence);
    const known = new Map<Declaration, SourceFunction>();
    const unitSources: UnitSources = {
      isGcc: unit.string(unit.root.producer).startsWith('GNU'),
      pathOf: (file) => header.path(file),
      sourceOf({ origin }, guessFile) {
        const declaration = declarations.of(origin);
        if (declaration.file === '') return sources.declared(declaration, guessFile());
        return known.getOrInsertComputed(declaration, () => sources.declared(declaration, declaration.file));
      },
    };
    const described = new Set<number>();
    let isComplete = false;
    for (const instances of instancesOf(unit)) {
      const ranges = entryFirst(instances[0]!).filter(
        ({ start, end }) => start < end && sections.isCode(start, end),
      );
      if (ranges.length === 0) continue;
      for (const { start } of ranges) described.add(start);
      const own = declarations.of(instances[0]!.origin);
      isComplete ||= own.file !== '';
      if (instances.every(({ origin }) => sources.isIgnored(declarations.of(origin).file))) continue;
      const source = sources.declared(own, own.file);
      // GNU ld points the discarded copies of an inline function or a template at the copy that it keeps.
      if (this.emitted.get(ranges[0]!.start) === source) continue;
      const rows = ranges.toSorted((a, b) => a.start - b.start).flatMap((range) => lines.rowsIn(range));
      // gold relocates a discarded function to its offset in its section, which may be the address of other code.
      if (rows.length === 0) continue;
      this.emitted.set(ranges[0]!.start, source);
      yield compile(instances, ranges, withoutPredecessor(rows, ranges[0]!.start, source), unitSources);
    }
    // LLVM's line tables describe only functions that have inlined others. The rest of a split unit is in another file.
    if (!isComplete) yield* this.undescribedFunctions(lines, described, unit.root.name === undefined);
  }

  private *undescribedFunctions(
    lines: LineTable,
    described: ReadonlySet<number>,
    isSplit: boolean,
  ): Generator<CompiledFunction> {
    for (const sequence of lines.sequences) {
      let next = 0;
      for (const { start, file, line } of lines.rowsIn(sequence)) {
        if (start < next) continue;
        this.symbols ??= withElfTables(this.path, (elf) => new SymbolTable(elf))!;
        const symbol = this.symbols.at(start);
        if (symbol === null) continue;
        next = symbol.end;
        if (symbol.start !== start || symbol.end > sequence.end || described.has(start)) continue;
        const name = demangle(symbol.name).replace(/\..*/, '');
        // Inlined copies of the function have neither a scope nor a line, and must be equal to this copy.
        const source = isSplit
          ? this.sources.named(name, file, line)
          : this.sources.named(name.replace(/.*::/, ''), file, 0);
        const range = { start, end: symbol.end };
        const isOwn = (row: Row): boolean => row.isStatement && row.line > 0 && row.file === file;
        const spans = [{ ...range, line }, ...lines.rowsIn(range).filter(isOwn)].map((row) => ({
          start: row.start,
          end: Math.min(row.end, range.end),
          function: source,
          line: row.line,
        }));
        yield { source, ranges: [range], spans, inlined: [] };
      }
    }
  }
}

function entryFirst({ ranges, entry }: Instance): AddressRange[] {
  return ranges.toSorted((a, b) => Number(b.start === entry) - Number(a.start === entry));
}

/** The empty rows at the end of a function have the address of the next function, where they precede the row of its declaration. */
function withoutPredecessor(rows: Row[], entry: number, { file, line }: SourceFunction): Row[] {
  const distanceOf = (row: Row) => (row.file === file && row.line >= line ? row.line - line : Infinity);
  const atEntry = rows.filter(({ start }) => start === entry);
  const nearest = Math.min(...atEntry.map(distanceOf));
  const foreign =
    line > 0 && nearest < Infinity ? atEntry.findIndex((row) => distanceOf(row) === nearest) : 0;
  return foreign > 0 ? rows.toSpliced(rows.indexOf(atEntry[0]!), foreign) : rows;
}

import { type ElfTables, wordAt } from '../disk/elf.ts';
import type { CodeSpan, CompiledFunction, SourceFunction } from './compiled-function.ts';
import { funcDataIn, type GoTable, MODULE } from './go-table.ts';

const [PT_LOAD, SHT_RELA] = [1, 4];

/** The bytes of `runtime.moduledata` that contain all fields that are needed. */
const MODULE_BYTES = 360;

/** The name of a function literal, or of the body of a loop over a function. Since Go 1.27, a copy may have only a number. */
const CLOSURE = /(?:\.func|-range|\.)\d+$/;

/** Lists the functions of a Go program from its function table, which a stripped program has too. */
export function* goFunctions(elf: ElfTables, found: GoTable): Iterable<CompiledFunction> {
  const read = linkedMemory(elf);
  const table = found.withFuncData(funcDataOf(elf, found, read));
  const sources = new Map<string, SourceFunction>();
  const sourceOf = (symbol: string, file: string, line: number): SourceFunction => {
    const name = symbol.replace(/\[.*\]/, '');
    // The compiler copies a closure, under another name, into each caller of an inlined function.
    const key = `${file} ${line > 0 && CLOSURE.test(name) ? line : name}`;
    return sources.getOrInsertComputed(key, () => ({ name, file, line }));
  };
  const declared = Array.from({ length: table.count }, (_, i) => table.declarationOf(i));
  // The original has the shortest name.
  const rankOf = ({ name }: SourceFunction) => name.replace(/\.(?=\d+$)/, '.inlined').length;
  for (const { name, file, line } of declared.toSorted((a, b) => rankOf(a) - rankOf(b)))
    sourceOf(name, file, line);
  for (const [i, { name, file, line }] of declared.entries()) {
    const source = sourceOf(name, file, line);
    const positions = table.positionsOf(i);
    if (positions.length === 0) continue;
    const calls = new Map<number, SourceFunction>([[-1, source]]);
    const inlined: [SourceFunction, SourceFunction][] = [];
    const spans: CodeSpan[] = [];
    const parents = new Map<number, (typeof positions)[number] | undefined>();
    const functionAt = ({ call, file: ownFile }: (typeof positions)[number]): SourceFunction | undefined => {
      if (calls.has(call)) return calls.get(call);
      const entry = table.inlinedCall(i, call, read);
      if (entry === null) return undefined;
      const callee = sourceOf(entry.name, ownFile, entry.line);
      calls.set(call, callee);
      const site = positions.find(({ start, end }) => entry.parentPc >= start && entry.parentPc < end);
      const caller = site && functionAt(site);
      parents.set(call, caller && site!.call < call ? site : undefined);
      if (caller !== undefined) inlined.push([caller, callee]);
      return callee;
    };
    for (const position of positions) {
      const { start, end } = position;
      // The lines of the inlined calls around an instruction run too.
      for (let at: typeof position | undefined = position; at !== undefined; at = parents.get(at.call)) {
        const owner = functionAt(at);
        if (owner !== undefined)
          spans.push({ start, end, function: owner, line: owner.file === at.file ? at.line : 0 });
      }
    }
    yield { source, ranges: [{ start: positions[0]!.start, end: positions.at(-1)!.end }], spans, inlined };
  }
}

type Read = (address: number, length: number) => Buffer;

/** Reads the file's segments by address, as the loader would have relocated them at address zero. */
function linkedMemory({ sections, segments, read }: ElfTables): Read {
  const loaded = segments.filter(({ type }) => type === PT_LOAD);
  const contents = new Map<object, Buffer>();
  const relocated = (segment: (typeof loaded)[number]): Buffer => {
    const bytes = read(segment);
    for (const table of sections.filter(({ type }) => type === SHT_RELA).map(read))
      for (let at = 0; at + 24 <= table.length; at += 24) {
        const target = wordAt(table, at) - segment.address;
        if (target >= 0 && target + 8 <= bytes.length) table.copy(bytes, target, at + 16, at + 24);
      }
    return bytes;
  };
  return (address, length) => {
    const segment = loaded.find((each) => address >= each.address && address < each.address + each.length);
    if (segment === undefined) return Buffer.alloc(0);
    const at = address - segment.address;
    return contents.getOrInsertComputed(segment, () => relocated(segment)).subarray(at, at + length);
  };
}

/** Finds `runtime.moduledata`, which begins with the address of the table, and returns the base of the functions' data. */
function funcDataOf({ sections }: ElfTables, table: GoTable, read: Read): number {
  if (table.layout < 18) return 0;
  const pointer = Buffer.alloc(8);
  pointer.writeBigUInt64LE(BigInt(table.address));
  for (const { address, length } of sections.filter(({ name }) =>
    /^\.(?:go\.module|noptrdata)$/.test(name),
  )) {
    const data = read(address, length);
    for (let at = data.indexOf(pointer); at >= 0; at = data.indexOf(pointer, at + 1)) {
      const module = data.subarray(at, at + MODULE_BYTES);
      if (module.length === MODULE_BYTES && wordAt(module, MODULE.names) === table.address + table.names)
        return funcDataIn(module, table.layout);
    }
  }
  throw new RangeError('the Go program has no module data');
}

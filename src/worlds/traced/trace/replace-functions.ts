import type { MachineCode } from '../../local/clock/machine-code.ts';

// From elf(5), for 64-bit little-endian files.
const MAGIC = Buffer.from('\x7fELF\x02\x01', 'latin1');
const PROGRAM_HEADER_BYTES = 56;
const SYMBOL_BYTES = 24;
const [PT_LOAD, PT_DYNAMIC] = [1, 2];
const [DT_STRTAB, DT_SYMTAB] = [5, 6];
const STT_FUNC = 2;
const PF_READ_EXECUTE = 5;

/** The largest page size of the supported architectures. */
const ALIGNMENT = 0x1_0000;

interface Segment {
  readonly type: number;
  readonly offset: number;
  readonly address: number;
  readonly fileSize: number;
  readonly memorySize: number;
}

/**
 * Returns a copy of a shared library in which each exported function with a label in `replacements` runs the code at that label. The
 * copy gets a new segment with the code and a longer program header table. Throws if the file is not a shared library, or defines
 * none of the functions.
 */
export function replaceFunctions(library: Buffer, replacements: MachineCode): Buffer {
  if (!library.subarray(0, MAGIC.length).equals(MAGIC)) throw new Error('it is not a 64-bit ELF file');
  const headersAt = wordAt(library, 32);
  const headers = library.subarray(headersAt, headersAt + library.readUInt16LE(56) * PROGRAM_HEADER_BYTES);
  const segments = segmentsOf(headers);
  // The new segment follows all other segments, and has the same offset in the file and in memory.
  const end = Math.max(library.length, ...segments.map(({ address, memorySize }) => address + memorySize));
  const start = Math.ceil(end / ALIGNMENT) * ALIGNMENT;
  const codeAt = start + headers.length + PROGRAM_HEADER_BYTES;
  const copy = Buffer.alloc(codeAt + replacements.code.length);
  copy.set(library);
  copy.set(headers, start);
  copy.set(loadHeader(start, copy.length - start), start + headers.length);
  copy.set(replacements.code, codeAt);
  copy.writeBigUInt64LE(BigInt(start), 32);
  copy.writeUInt16LE(segments.length + 1, 56);
  const replaced = definedFunctions(library, segments).filter(({ name }) =>
    Object.hasOwn(replacements.labels, name),
  );
  if (replaced.length === 0) throw new Error('it defines none of the expected functions');
  for (const { name, at } of replaced)
    copy.writeBigUInt64LE(BigInt(codeAt + replacements.labels[name]!), at + 8);
  return copy;
}

function wordAt(bytes: Buffer, at: number): number {
  return Number(bytes.readBigUInt64LE(at));
}

function segmentsOf(headers: Buffer): Segment[] {
  return Array.from({ length: headers.length / PROGRAM_HEADER_BYTES }, (_, i) => {
    const header = headers.subarray(i * PROGRAM_HEADER_BYTES);
    return {
      type: header.readUInt32LE(0),
      offset: wordAt(header, 8),
      address: wordAt(header, 16),
      fileSize: wordAt(header, 32),
      memorySize: wordAt(header, 40),
    };
  });
}

function loadHeader(start: number, size: number): Buffer {
  const header = Buffer.alloc(PROGRAM_HEADER_BYTES);
  header.writeUInt32LE(PT_LOAD, 0);
  header.writeUInt32LE(PF_READ_EXECUTE, 4);
  for (const [i, value] of [start, start, start, size, size, ALIGNMENT].entries())
    header.writeBigUInt64LE(BigInt(value), 8 + 8 * i);
  return header;
}

/**
 * Lists the functions that a library exports, with the offsets of their symbols. Assumes that the linker has placed the string table
 * after the symbols, with at most small hash and version tables in between.
 */
function definedFunctions(library: Buffer, segments: readonly Segment[]): { name: string; at: number }[] {
  const symbols = dynamicTable(library, segments, DT_SYMTAB);
  const names = dynamicTable(library, segments, DT_STRTAB);
  const found: { name: string; at: number }[] = [];
  for (let at = symbols; at + SYMBOL_BYTES <= names; at += SYMBOL_BYTES) {
    const name = names + library.readUInt32LE(at);
    const isFunction = (library[at + 4]! & 0xf) === STT_FUNC && library.readUInt16LE(at + 6) !== 0;
    if (isFunction && name < library.length)
      found.push({ name: library.toString('latin1', name, library.indexOf(0, name)), at });
  }
  return found;
}

/** Returns the file offset of the table that the dynamic section lists under `tag`. */
function dynamicTable(library: Buffer, segments: readonly Segment[], tag: number): number {
  const { offset = 0, fileSize = 0 } = segments.find(({ type }) => type === PT_DYNAMIC) ?? {};
  for (let at = offset; at < offset + fileSize; at += 16) {
    if (wordAt(library, at) !== tag) continue;
    const table = wordAt(library, at + 8);
    const segment = segments.find(
      ({ type, address, fileSize }) => type === PT_LOAD && table >= address && table < address + fileSize,
    );
    if (segment !== undefined) return table - segment.address + segment.offset;
  }
  throw new Error('it has no dynamic symbols');
}

import { lastAtMost } from '../../../core/binary-search.ts';
import { type ElfTables, stringAt, wordAt } from '../disk/elf.ts';
import type { AddressRange } from './frame-ranges.ts';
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

/** Offsets in `runtime.moduledata`. */
export const MODULE = { header: 0, names: 8, functions: 104, functionBytes: 112, text: 176 };

/** The offset of `gofunc` in `runtime.moduledata`, by the Go release that moved it there. */
const FUNC_DATA = { 18: 304, 20: 320, 27: 344 };

/** Offsets in `runtime.moduledata` since Go 1.27, which inserted the length of the type descriptors. */
const TYPES = { start: 296, descriptorBytes: 304, end: 312 };

/** Offsets in the table's header since Go 1.18. Each field but `text` locates a part of the table. */
const HEADER = { text: 24, names: 32, units: 40, files: 48, values: 56 };

/** Offsets in `runtime._func`, after its entry address. */
const FUNCTION = { name: 0, frame: 12, file: 16, line: 20, pcDataCount: 24, unit: 28, startLine: 32 };

/** Indexes among a function's tables and its data, since Go 1.16 (`internal/abi/symtab.go`). */
const PCDATA_INL_TREE_INDEX = 2;
const FUNCDATA_INL_TREE = 3;

/** The offset of the tables that follow `runtime._func`, and the size of `runtime.inlinedCall` and the offsets in it. */
const INLINING = { pcData: 40, callBytes: 16, name: 4, parentPc: 8, startLine: 12 };
const INLINING_BEFORE_20 = { pcData: 36, callBytes: 20, name: 12, parentPc: 16 };
const MAX_INLINING_DEPTH = 100;

/** A position in a Go function. Within an inlined call, the file and line are those of the callee. */
export interface GoFrame {
  readonly name: string;
  readonly file: string;
  readonly line: number;
}

/** Instructions with the same position. `call` is their index among the function's inlined calls, or -1. */
export interface GoPosition extends AddressRange {
  readonly file: string;
  readonly line: number;
  readonly call: number;
}

/** `parentPc` is an instruction with the position of the call site. `line` declares the callee; it is 0 before Go 1.20. */
interface InlinedCall {
  readonly name: string;
  readonly parentPc: number;
  readonly line: number;
}

/** Reads a program's memory, up to the first inaccessible byte. */
type ReadMemory = (address: number, length: number) => Buffer;

type SizedFrame = GoFrame & { readonly size: number };

/**
 * Go's function table, `.gopclntab`. The runtime needs it, so even stripped programs have it (golang.org/s/go12symtab, and
 * `runtime/symtab.go`).
 */
export class GoTable {
  /** The Go release that introduced the table's layout. */
  readonly layout: number;
  /** The number of functions. */
  readonly count: number;
  /** The address of a table that was read from a file. */
  readonly address: number;
  /** The offset of the function names. */
  readonly names: number;
  private readonly bytes: Buffer;
  /** The address that function entries are relative to. */
  private readonly text: number;
  /** The address that the data of functions is relative to, since Go 1.18. The file's table does not say it. */
  private readonly funcData: number;
  private readonly index: number;
  private readonly frames = new Map<number, SizedFrame | null>();
  private readonly logicalFrames = new Map<number, readonly GoFrame[]>();
  /** By their offsets. */
  private readonly fileNames = new Map<number, string>();
  /** The project of `main.main`, or null if there is no such function. */
  private mainProject: string | null | undefined;

  /** Null if the file is not a Go program. */
  static of(elf: ElfTables): GoTable | null {
    const found = findTable(elf);
    if (found === null) return null;
    const { bytes, address } = found;
    return new GoTable(
      bytes,
      layoutOf(bytes) >= 18 ? wordAt(bytes, HEADER.text) || textStart(elf, address + HEADER.text) : 0,
      0,
      address,
    );
  }

  /** The offset of the function names in a table that starts with `header`. Null unless it is a table of Go 1.16 or later. */
  static namesOffsetIn(header: Buffer): number | null {
    return header.length >= HEADER.names + 8 && layoutOf(header) >= 16 ? partOf(header, 'names') : null;
  }

  /** The Go release that introduced the layout of a table that starts with `header`, or 0 if it is no table. */
  static layoutIn(header: Buffer): number {
    return header.length >= 4 ? layoutOf(header) : 0;
  }

  constructor(bytes: Buffer, text: number, funcData = 0, address = 0) {
    this.bytes = bytes;
    this.address = address;
    this.layout = layoutOf(bytes);
    this.count = wordAt(bytes, 8);
    this.text = text;
    this.funcData = funcData;
    const offsets = this.layout >= 18 ? 32 : 24;
    this.names = this.layout >= 16 ? wordAt(bytes, offsets) : 0;
    this.index = this.layout >= 16 ? wordAt(bytes, offsets + 32) : 16;
  }

  withFuncData(funcData: number): GoTable {
    return new GoTable(this.bytes, this.text, funcData, this.address);
  }

  /** The name of function `i`, and where it is declared. */
  declarationOf(i: number): GoFrame {
    const { name = '', file = '', line = 0 } = this.decodeFrame(this.startOf(i)) ?? {};
    // Before Go 1.20, only a closure needs its line, since an inlined copy of another function could not have the same.
    const entryLine = /\.func\d/.test(name) ? line : 0;
    return { name, file, line: this.layout >= 20 ? this.fieldOf(i, FUNCTION.startLine) : entryLine };
  }

  /** The positions of all instructions of function `i`, in order. */
  positionsOf(i: number): GoPosition[] {
    const entry = this.startOf(i);
    const tables = [
      this.fieldOf(i, FUNCTION.file),
      this.fieldOf(i, FUNCTION.line),
      this.inliningOf(i)?.table ?? 0,
    ];
    const [files, lines, calls] = tables.map((table) => this.valuesOf(table)) as [
      number[],
      number[],
      number[],
    ];
    const positions: GoPosition[] = [];
    for (let start = 0, f = 0, l = 0, c = 0; f < files.length && l < lines.length;) {
      const end = Math.min(files[f + 1]!, lines[l + 1]!, calls[c + 1] ?? Number.POSITIVE_INFINITY);
      const [file, line] = [this.fileOf(i, files[f]!), Math.max(0, lines[l]!)];
      positions.push({ start: entry + start, end: entry + end, file, line, call: calls[c] ?? -1 });
      if (files[f + 1] === end) f += 2;
      if (lines[l + 1] === end) l += 2;
      if (calls[c + 1] === end) c += 2;
      start = end;
    }
    return positions;
  }

  /** An entry of the inline tree of function `i`. Null if it cannot be read. */
  inlinedCall(i: number, index: number, read: ReadMemory): InlinedCall | null {
    const { bytes, layout } = this;
    const { offsets, funcData } = this.inliningOf(i)!;
    // Before Go 1.18, the list holds aligned pointers instead of offsets.
    const pointer = funcData + (funcData % 8) + 8 * FUNCDATA_INL_TREE;
    const tree =
      layout >= 18
        ? this.funcData + bytes.readUInt32LE(funcData + 4 * FUNCDATA_INL_TREE)
        : wordAt(bytes, pointer) || wordAt(read(this.address + pointer, 8), 0);
    const call = read(tree + index * offsets.callBytes, offsets.callBytes);
    if (call.length < offsets.callBytes) return null;
    return {
      name: stringAt(bytes, this.names + call.readUInt32LE(offsets.name)),
      parentPc: this.startOf(i) + call.readInt32LE(offsets.parentPc),
      line: layout >= 20 ? call.readInt32LE(INLINING.startLine) : 0,
    };
  }

  /** The function that contains an address. */
  at(address: number): FunctionSymbol | null {
    const i = this.indexOf(address);
    return i === null ? null : { name: this.nameOf(i), start: this.startOf(i), end: this.startOf(i + 1) };
  }

  /** The position of an instruction, and the bytes between the stack pointer and the return address there. Null outside of Go code. */
  frameAt(address: number): SizedFrame | null {
    let frame = this.frames.get(address);
    if (frame === undefined) this.frames.set(address, (frame = this.decodeFrame(address)));
    return frame;
  }

  /**
   * The calls that were inlined at an instruction, innermost first, and then the function that contains it (`runtime/symtabinl.go`).
   * Inlined calls are omitted before Go 1.16, where releases with the same magic number encode them differently.
   */
  logicalFramesAt(address: number, read: ReadMemory): readonly GoFrame[] {
    let frames = this.logicalFrames.get(address);
    if (frames === undefined) this.logicalFrames.set(address, (frames = this.expand(address, read)));
    return frames;
  }

  /** Whether the function that contains an address is outside the project of `main.main`. */
  isDependency(address: number): boolean {
    const i = this.indexOf(address);
    if (i === null) return false;
    if (this.mainProject === undefined) {
      // The linker places the main package last.
      let main = this.count - 1;
      while (main >= 0 && this.nameOf(main) !== 'main.main') main--;
      this.mainProject = main < 0 ? null : this.projectAt(main);
    }
    return this.mainProject !== null && this.projectAt(i) !== this.mainProject;
  }

  /** Uses the function's entry, because other instructions may belong to inlined callees. */
  private projectAt(i: number): string {
    return goProjectOf(this.frameAt(this.startOf(i))?.file ?? '');
  }

  private decodeFrame(address: number): SizedFrame | null {
    const i = this.indexOf(address);
    if (i === null) return null;
    const value = (field: number) => this.valueAt(this.fieldOf(i, field), address - this.startOf(i));
    return {
      name: this.nameOf(i),
      file: this.fileOf(i, value(FUNCTION.file)),
      line: value(FUNCTION.line),
      size: value(FUNCTION.frame),
    };
  }

  /** The name of a file that function `i` refers to by its number, or ''. */
  private fileOf(i: number, file: number): string {
    const { bytes } = this;
    // Before Go 1.16, the offset of a single list of files follows the index.
    const at =
      this.layout >= 16
        ? partOf(bytes, 'units') + 4 * (this.fieldOf(i, FUNCTION.unit) + file)
        : bytes.readUInt32LE(this.index + 16 * this.count + 8) + 4 * file;
    if (file < 0 || at + 4 > bytes.length) return '';
    return this.fileNames.getOrInsertComputed(bytes.readUInt32LE(at), (offset) =>
      stringAt(bytes, partOf(bytes, 'files') + offset),
    );
  }

  private expand(address: number, read: ReadMemory): GoFrame[] {
    const i = this.indexOf(address);
    if (i === null) return [];
    const frameAt = (pc: number, name = this.nameOf(i)) => {
      const { file, line } = this.frameAt(pc)!;
      return { name, file, line };
    };
    const frames: GoFrame[] = [];
    for (let pc = address; frames.length < MAX_INLINING_DEPTH && this.indexOf(pc) === i;) {
      const index = this.valueAt(this.inliningOf(i)?.table ?? 0, pc - this.startOf(i));
      const call = index < 0 ? null : this.inlinedCall(i, index, read);
      if (call === null) return [...frames, frameAt(pc)];
      frames.push(frameAt(pc, call.name));
      pc = call.parentPc;
    }
    // The inline tree is invalid, as it may be if a later release changes its layout.
    return [frameAt(address)];
  }

  /** The table of indexes into the inline tree of function `i`, and the offset of the function's data. Null if it has no tree. */
  private inliningOf(
    i: number,
  ): { table: number; funcData: number; offsets: typeof INLINING_BEFORE_20 } | null {
    const { bytes, layout } = this;
    if (layout < 16) return null;
    const offsets = layout >= 20 ? INLINING : INLINING_BEFORE_20;
    const pcData = this.fieldsOf(i) + offsets.pcData;
    const pcDataCount = this.fieldOf(i, FUNCTION.pcDataCount);
    const funcDataCount = bytes[pcData - 1]!;
    if (pcDataCount <= PCDATA_INL_TREE_INDEX || funcDataCount <= FUNCDATA_INL_TREE) return null;
    const table = bytes.readUInt32LE(pcData + 4 * PCDATA_INL_TREE_INDEX);
    return { table, funcData: pcData + 4 * pcDataCount, offsets };
  }

  private indexOf(address: number): number | null {
    // The index has one more entry than there are functions: the end of the last function.
    const i = lastAtMost(this.count + 1, (each) => this.startOf(each), address);
    return i < 0 || i === this.count ? null : i;
  }

  private nameOf(i: number): string {
    return stringAt(this.bytes, this.names + this.bytes.readInt32LE(this.fieldsOf(i) + FUNCTION.name));
  }

  /** The value of a table at an offset in its function, or -1. */
  private valueAt(table: number, offset: number): number {
    const values = this.valuesOf(table, offset);
    return offset < (values.at(-1) ?? 0) ? values.at(-2)! : -1;
  }

  /**
   * Decodes pairs of varints, a change of the value and a length of code, until they pass an offset in the function. Returns each
   * value, followed by the offset at which it ends.
   */
  private valuesOf(table: number, until = Number.POSITIVE_INFINITY): number[] {
    const values: number[] = [];
    if (table === 0) return values;
    const start = partOf(this.bytes, 'values') + table;
    const alignment = this.bytes[6]!;
    let at = start;
    const varint = () => {
      let sum = 0;
      for (let factor = 1; ; factor *= 128) {
        const byte = this.bytes[at++] ?? 0;
        sum += (byte & 127) * factor;
        if (byte < 128) return sum;
      }
    };
    for (let value = -1, end = 0; end <= until;) {
      const change = varint();
      if (change === 0 && at > start + 1) break;
      value += change % 2 === 0 ? change / 2 : -(change + 1) / 2;
      end += varint() * alignment;
      values.push(value, end);
    }
    return values;
  }

  private fieldOf(i: number, offset: number): number {
    return this.bytes.readUInt32LE(this.fieldsOf(i) + offset);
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

/**
 * The project of a Go source file: the repository in its path, such as `go.etcd.io/etcd`, or else its first directory. Module paths would
 * split a project that has several modules.
 */
export function goProjectOf(file: string): string {
  const path = file.replace(/^.*\/(?:vendor|pkg\/mod)\//, '');
  const repository = /(?:^|\/)((?:git(?:hub|lab)\.com\/[^/]+|[\w.-]+\.[a-z]+)\/[^/@]+)[/@]/.exec(path)?.[1];
  return repository ?? /[^/]+/.exec(path)?.[0] ?? '';
}

/** The address that the data of functions is relative to, from the `runtime.moduledata` of Go 1.18 or later. */
export function funcDataIn(module: Buffer, layout: number): number {
  const field = (offset: number) => wordAt(module, offset);
  // Go 1.27 has the same magic number as Go 1.20. Before it, these three words were addresses.
  const hasLength = field(TYPES.descriptorBytes) <= field(TYPES.end) - field(TYPES.start);
  return field(FUNC_DATA[layout < 20 ? 18 : hasLength ? 27 : 20]);
}

/** The Go release whose layout a table has, or 0 if the bytes are not a table. */
function layoutOf(bytes: Buffer): number {
  return LAYOUTS[bytes.readUInt32LE(0)] ?? 0;
}

/** The offset of a part of a table. Before Go 1.18 the header lacks the field `text`, and before 1.16 the table has no parts. */
function partOf(bytes: Buffer, part: Exclude<keyof typeof HEADER, 'text'>): number {
  const layout = layoutOf(bytes);
  return layout < 16 ? 0 : wordAt(bytes, HEADER[part] - (layout < 18 ? 8 : 0));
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

/**
 * Finds the address of `runtime.text` if the header's field is zero. Then either a relocation fills in the field, or only the module
 * data has the address.
 */
function textStart({ sections, read }: ElfTables, field: number): number {
  const module = sections.find(({ name }) => name === '.go.module');
  const stored = module === undefined ? 0 : wordAt(read(module), MODULE.text);
  if (stored !== 0) return stored;
  const target = module === undefined ? field : module.address + MODULE.text;
  for (const relocations of sections.filter(({ type }) => type === SHT_RELA).map(read))
    for (let at = 0; at + 24 <= relocations.length; at += 24)
      if (wordAt(relocations, at) === target) return wordAt(relocations, at + 16);
  return sections.find(({ name }) => name === '.text')?.address ?? 0;
}

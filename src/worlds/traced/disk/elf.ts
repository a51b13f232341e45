import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { PROCESSOR } from '../processors/this-processor.ts';

const ELF_HEADER_BYTES = 64;
/** The size of a program header. */
const PROGRAM_HEADER_BYTES = 56;
const PT_INTERP = 3;

/** The size of a section header. */
const SECTION_HEADER_BYTES = 64;

/** Architecture names by `e_machine`. */
const ARCHITECTURES: Readonly<Record<number, string>> = {
  3: '32-bit x86',
  8: 'MIPS',
  21: 'ppc64',
  22: 's390x',
  40: '32-bit ARM',
  62: 'x86-64',
  183: 'arm64',
  243: 'RISC-V',
  258: 'LoongArch',
};

/** The properties of an ELF executable that matter for running it (elf(5)). */
export interface Elf {
  /** The file's architecture if it differs from this machine's, and otherwise null. */
  readonly foreign: string | null;
  /** The path of the dynamic loader and the file offset of its PT_INTERP header. Null for a static executable. */
  readonly interpreter: { readonly path: string; readonly entry: number } | null;
}

type Read = (at: number, length: number) => Buffer;

/** Calls `use` with the ELF header and a function that reads the file. Returns null if it is not an ELF file. */
function withElf<T>(path: string, use: (header: Buffer, read: Read) => T): T | null {
  const file = openSync(path, 'r');
  try {
    const { size } = fstatSync(file);
    const read: Read = (at, length) => {
      // A damaged file may give any offset and length.
      const bytes = Buffer.alloc(Math.max(0, Math.min(length, size - at)));
      return bytes.length === 0 ? bytes : bytes.subarray(0, readSync(file, bytes, 0, bytes.length, at));
    };
    const header = read(0, ELF_HEADER_BYTES);
    return header.length === ELF_HEADER_BYTES && header.toString('latin1', 0, 4) === '\x7fELF'
      ? use(header, read)
      : null;
  } finally {
    closeSync(file);
  }
}

/** Reads the architecture and the interpreter of an executable. Returns null if it is not a valid ELF file. */
export function readElf(path: string): Elf | null {
  return withElf(path, (header, read): Elf | null => {
    const isLittle = header[5] === 1;
    const processor = isLittle ? header.readUInt16LE(18) : header.readUInt16BE(18);
    const is64 = header[4] === 2;
    if (processor !== PROCESSOR.elfMachine || !is64) {
      const knownName = processor === PROCESSOR.elfMachine ? undefined : ARCHITECTURES[processor];
      const name = knownName ?? (is64 ? `processor ${processor}` : 'a 32-bit processor');
      return { foreign: name, interpreter: null };
    }
    const at = Number(header.readBigUInt64LE(32));
    const [size, count] = [header.readUInt16LE(54), header.readUInt16LE(56)];
    for (let entry = at; entry < at + size * count; entry += size) {
      const bytes = read(entry, size);
      // A power loss may have truncated the file.
      if (bytes.length < PROGRAM_HEADER_BYTES) return null;
      if (bytes.readUInt32LE(0) !== PT_INTERP) continue;
      const name = read(Number(bytes.readBigUInt64LE(8)), Number(bytes.readBigUInt64LE(32)));
      return { foreign: null, interpreter: { path: name.toString().split('\0', 1)[0]!, entry } };
    }
    return { foreign: null, interpreter: null };
  });
}

/** An entry of the section table. */
export interface Section {
  readonly name: string;
  readonly type: number;
  readonly flags: number;
  readonly address: number;
  /** Offset in the file. */
  readonly at: number;
  readonly length: number;
  /** Index of a related section, such as the strings of a symbol table. */
  readonly link: number;
}

/** An entry of the program header table. */
export interface Segment {
  readonly type: number;
  readonly address: number;
  /** Offset in the file. */
  readonly at: number;
  /** Bytes in the file. */
  readonly length: number;
}

/** The tables of a 64-bit little-endian ELF file. */
export interface ElfTables {
  /** The address of the first instruction; 0 in most libraries. */
  readonly entry: number;
  readonly sections: readonly Section[];
  readonly segments: readonly Segment[];
  /** Reads a part of the file. The result is shorter if the file is truncated. */
  read(part: { readonly at: number; readonly length: number }): Buffer;
}

/** Calls `use` with the tables of an ELF file, while the file is open. Returns null if it is not an ELF file. */
export function withElfTables<T>(path: string, use: (tables: ElfTables) => T): T | null {
  return withElf(path, (header, read) => {
    const entries = (at: number, size: number, expected: number, count: number): Buffer[] => {
      const table = size === expected ? read(at, size * count) : Buffer.alloc(0);
      return Array.from({ length: Math.floor(table.length / expected) }, (_, i) => table.subarray(i * size));
    };
    const uint16At = (at: number): number => header.readUInt16LE(at);
    const headers = entries(wordAt(header, 40), uint16At(58), SECTION_HEADER_BYTES, uint16At(60));
    const strings = headers[uint16At(62)];
    const names = strings === undefined ? Buffer.alloc(0) : read(wordAt(strings, 24), wordAt(strings, 32));
    const sections = headers.map((entry) => ({
      name: stringAt(names, entry.readUInt32LE(0)),
      type: entry.readUInt32LE(4),
      flags: wordAt(entry, 8),
      address: wordAt(entry, 16),
      at: wordAt(entry, 24),
      length: wordAt(entry, 32),
      link: entry.readUInt32LE(40),
    }));
    const segments = entries(wordAt(header, 32), uint16At(54), PROGRAM_HEADER_BYTES, uint16At(56)).map(
      (entry) => ({
        type: entry.readUInt32LE(0),
        at: wordAt(entry, 8),
        address: wordAt(entry, 16),
        length: wordAt(entry, 32),
      }),
    );
    return use({ entry: wordAt(header, 24), sections, segments, read: ({ at, length }) => read(at, length) });
  });
}

/** Reads a 64-bit little-endian field. */
export function wordAt(bytes: Buffer, at: number): number {
  return bytes.readUInt32LE(at) + bytes.readUInt32LE(at + 4) * 2 ** 32;
}

/** Reads a null-terminated string. */
export function stringAt(bytes: Buffer, at: number): string {
  const end = bytes.indexOf(0, at);
  return bytes.toString('utf8', at, end < 0 ? bytes.length : end);
}

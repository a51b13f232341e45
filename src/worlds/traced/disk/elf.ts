import { closeSync, openSync, readSync } from 'node:fs';
import { PROCESSOR } from '../processors/this-processor.ts';

const HEADER = 64;
/** Bytes of an entry in the program header. */
const ENTRY = 56;
const PT_INTERP = 3;

/** Bytes of an entry in the table of sections, and its flag for code (SHF_EXECINSTR). */
const SECTION = 64;
const SHF_EXECINSTR = 4;

/** Processors by their numbers in such files, as people call them. */
const PROCESSORS: Readonly<Record<number, string>> = {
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

/** A program file (elf(5)). */
export interface Elf {
  /** The processor for which it was made, if that is not the one of this machine; else null. */
  readonly foreign: string | null;
  /** The file that loads its libraries, and where its entry in the program header stands; null: it needs none. */
  readonly interpreter: { readonly path: string; readonly entry: number } | null;
}

type Read = (at: number, length: number) => Buffer;

/** Gives `act` the header of a program file, and a way to read more. Null: the file is something else. */
function withElf<T>(path: string, act: (header: Buffer, read: Read) => T): T | null {
  const file = openSync(path, 'r');
  const read: Read = (at, length) => {
    const bytes = Buffer.alloc(length);
    return bytes.subarray(0, readSync(file, bytes, 0, length, at));
  };
  try {
    const header = read(0, HEADER);
    return header.length === HEADER && header.toString('latin1', 0, 4) === '\x7fELF'
      ? act(header, read)
      : null;
  } finally {
    closeSync(file);
  }
}

/** Reads what the kernel needs to run a program. Null: the file is something else. */
export function readElf(path: string): Elf | null {
  return withElf(path, (header, read): Elf | null => {
    const isLittle = header[5] === 1;
    const processor = isLittle ? header.readUInt16LE(18) : header.readUInt16BE(18);
    const is64 = header[4] === 2;
    if (processor !== PROCESSOR.inPrograms || !is64) {
      const known = processor === PROCESSOR.inPrograms ? undefined : PROCESSORS[processor];
      const name = known ?? (is64 ? `processor ${processor}` : 'a 32-bit processor');
      return { foreign: name, interpreter: null };
    }
    const at = Number(header.readBigUInt64LE(32));
    const [size, count] = [header.readUInt16LE(54), header.readUInt16LE(56)];
    for (let entry = at; entry < at + size * count; entry += size) {
      const bytes = read(entry, size);
      // A power loss may have taken the rest.
      if (bytes.length < ENTRY) return null;
      if (bytes.readUInt32LE(0) !== PT_INTERP) continue;
      const name = read(Number(bytes.readBigUInt64LE(8)), Number(bytes.readBigUInt64LE(32)));
      return { foreign: null, interpreter: { path: name.toString().split('\0', 1)[0]!, entry } };
    }
    return { foreign: null, interpreter: null };
  });
}

/** The parts of a program file that hold code, in their order; none where it doesn't say so. */
export function codeSections(path: string): { readonly at: number; readonly length: number }[] {
  const table = withElf(path, (header, read) => {
    const at = Number(header.readBigUInt64LE(40));
    const isReadable = Number.isSafeInteger(at) && header.readUInt16LE(58) === SECTION;
    return isReadable ? read(at, SECTION * header.readUInt16LE(60)) : null;
  });
  const sections = [];
  for (let entry = 0; table !== null && entry + SECTION <= table.length; entry += SECTION) {
    const [flags, at, length] = [8, 24, 32].map((part) => Number(table.readBigUInt64LE(entry + part)));
    if ((flags! & SHF_EXECINSTR) !== 0) sections.push({ at: at!, length: length! });
  }
  return sections.sort((a, b) => a.at - b.at);
}

import { constants } from 'node:buffer';
import { inflateSync, zstdDecompressSync } from 'node:zlib';
import { type ElfTables, withElfTables, wordAt } from '../../disk/elf.ts';

const [SHF_EXECINSTR, SHF_COMPRESSED] = [0x4, 0x800];
const [ELFCOMPRESS_ZLIB, ELFCOMPRESS_ZSTD] = [1, 2];
const NAMES = [
  'info',
  'abbrev',
  'str',
  'line_str',
  'str_offsets',
  'addr',
  'line',
  'ranges',
  'rnglists',
] as const;

/** The contents of the sections `.debug_info`, `.debug_abbrev` and so on. A missing section is empty. */
export type Sections = Readonly<Record<(typeof NAMES)[number], Buffer>> & {
  /** Whether the addresses are within one executable section. The functions that the linker has discarded are not. */
  isCode(start: number, end: number): boolean;
};

/** Reads and decompresses the sections that describe functions and lines. */
export function readSections(path: string): Sections {
  const sections = withElfTables(path, (elf) => {
    const code = elf.sections.filter(({ flags, address }) => flags & SHF_EXECINSTR && address > 0);
    return {
      ...Object.fromEntries(NAMES.map((name) => [name, contentsOf(elf, name)])),
      isCode: (start, end) => code.some(({ address, length }) => start >= address && end <= address + length),
    } as Sections;
  });
  if (sections === null) throw new RangeError(`${path} is not an ELF file`);
  return sections;
}

/** The size of the sections that `readSections` returns. */
export function dwarfBytesIn(path: string): number {
  const sizeIn = ({ sections, read }: ElfTables, suffix: string): number => {
    const section = sectionOf(sections, suffix);
    const isCompressed = section !== undefined && (section.flags & SHF_COMPRESSED) !== 0;
    return isCompressed ? wordAt(read({ at: section.at, length: 24 }), 8) : (section?.length ?? 0);
  };
  return withElfTables(path, (elf) => NAMES.reduce((sum, name) => sum + sizeIn(elf, name), 0)) ?? 0;
}

function sectionOf(
  sections: ElfTables['sections'],
  suffix: string,
): ElfTables['sections'][number] | undefined {
  return sections.find(({ name }) => name === `.debug_${suffix}` || name === `.zdebug_${suffix}`);
}

function contentsOf({ sections, read }: ElfTables, suffix: string): Buffer {
  const section = sectionOf(sections, suffix);
  if (section === undefined) return Buffer.alloc(0);
  const bytes = read(section);
  try {
    if (section.name.startsWith('.z'))
      return decompress(ELFCOMPRESS_ZLIB, Number(bytes.readBigUInt64BE(4)), bytes.subarray(12));
    if (section.flags & SHF_COMPRESSED)
      return decompress(bytes.readUInt32LE(0), wordAt(bytes, 8), bytes.subarray(24));
    return bytes;
  } catch (cause) {
    throw new RangeError(`cannot decompress the section ${section.name}`, { cause });
  }
}

function decompress(format: number, size: number, bytes: Buffer): Buffer {
  // One chunk that holds the whole result avoids a copy.
  const options = { chunkSize: Math.min(size + 64, constants.MAX_LENGTH), maxOutputLength: size + 1 };
  if (format === ELFCOMPRESS_ZLIB) return inflateSync(bytes, options);
  if (format === ELFCOMPRESS_ZSTD) return zstdDecompressSync(bytes, options);
  throw new RangeError(`unknown compression format ${format}`);
}

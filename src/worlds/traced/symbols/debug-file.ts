import { closeSync, openSync, readSync, realpathSync, statSync } from 'node:fs';
import { dirname, isAbsolute, join, relative } from 'node:path';
import { crc32 } from 'node:zlib';
import { type ElfTables, stringAt, withElfTables } from '../disk/elf.ts';
import { unlessDamaged } from './code-file.ts';

// Finds debug information where gdb does: "Debugging Information in Separate Files" in its manual.

const DEBUG_DIRECTORY = '/usr/lib/debug';
const [SHT_NOTE, SHT_NOBITS] = [7, 8];
const NT_GNU_BUILD_ID = 3;

/**
 * Returns the file with the DWARF of an ELF file: the file itself, or a separate file of the same build. Null if there is none.
 * `path` and the result are paths on this machine. `root` is the root directory of the container image that contains `path`.
 */
export function debugFileOf(path: string, root = '/'): string | null {
  return inspect(path, (elf) => {
    if (hasDwarf(elf)) return path;
    const id = buildIdOf(elf);
    const link = linkOf(elf, '.gnu_debuglink');
    const candidates = id === null ? [] : [pathByBuildId(id, root)];
    if (link !== null) {
      const directory = dirname(realpathSync(path));
      const mirror = join(root, DEBUG_DIRECTORY, relative(realpathSync(root), directory));
      for (const place of [directory, join(directory, '.debug'), mirror])
        candidates.push(join(place, link.name));
    }
    const isSameBuild = (candidate: string, tables: ElfTables): boolean => {
      const otherId = buildIdOf(tables);
      if (id !== null && otherId !== null) return id === otherId;
      return link !== null && checksumOf(candidate) === link.data.readUInt32LE(link.data.length - 4);
    };
    return candidates.find((each) => inspect(each, (it) => hasDwarf(it) && isSameBuild(each, it))) ?? null;
  });
}

/** Returns the file into which dwz has moved the entries that several debug files share. Null if there is none of the same build. */
export function supplementaryFileOf(debugFile: string): string | null {
  // A debug file of a container image is in the image's debug directory.
  const root = debugFile.slice(0, debugFile.lastIndexOf(`${DEBUG_DIRECTORY}/`) + 1) || '/';
  return inspect(debugFile, (elf) => {
    const link = linkOf(elf, '.gnu_debugaltlink');
    if (link === null) return null;
    const id = link.data.toString('hex');
    const named = join(isAbsolute(link.name) ? root : dirname(realpathSync(debugFile)), link.name);
    return [named, pathByBuildId(id, root)].find((each) => inspect(each, buildIdOf) === id) ?? null;
  });
}

/** Returns null if the file is missing, damaged or not ELF. */
function inspect<T>(path: string, use: (elf: ElfTables) => T): T | null {
  return unlessDamaged(null, () =>
    statSync(path, { throwIfNoEntry: false })?.isFile() ? withElfTables(path, use) : null,
  );
}

function hasDwarf({ sections }: ElfTables): boolean {
  return sections.some(
    ({ name, type, length }) => /^\.z?debug_info$/.test(name) && type !== SHT_NOBITS && length > 0,
  );
}

function pathByBuildId(id: string, root: string): string {
  return join(root, DEBUG_DIRECTORY, '.build-id', id.slice(0, 2), `${id.slice(2)}.debug`);
}

function buildIdOf({ sections, read }: ElfTables): string | null {
  const padded = (length: number): number => Math.ceil(length / 4) * 4;
  for (const section of sections.filter(({ type }) => type === SHT_NOTE)) {
    const notes = read(section);
    for (let at = 0; at + 12 <= notes.length;) {
      const start = at + 12 + padded(notes.readUInt32LE(at));
      const length = notes.readUInt32LE(at + 4);
      if (notes.readUInt32LE(at + 8) === NT_GNU_BUILD_ID && stringAt(notes, at + 12) === 'GNU')
        return notes.toString('hex', start, start + length) || null;
      at = start + padded(length);
    }
  }
  return null;
}

/** Reads a section that consists of a file name and of data that identifies the file. */
function linkOf({ sections, read }: ElfTables, sectionName: string): { name: string; data: Buffer } | null {
  const section = sections.find(({ name }) => name === sectionName);
  if (section === undefined) return null;
  const bytes = read(section);
  return { name: stringAt(bytes, 0), data: bytes.subarray(bytes.indexOf(0) + 1) };
}

function checksumOf(path: string): number {
  const file = openSync(path, 'r');
  try {
    const chunk = Buffer.allocUnsafe(2 ** 20);
    let checksum = 0;
    for (let length: number; (length = readSync(file, chunk)) > 0;)
      checksum = crc32(chunk.subarray(0, length), checksum);
    return checksum;
  } finally {
    closeSync(file);
  }
}

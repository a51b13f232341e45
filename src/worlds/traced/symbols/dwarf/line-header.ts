import { posix } from 'node:path';
import { Cursor } from './cursor.ts';
import { encodingOf, type Format, readValue } from './forms.ts';
import type { Unit } from './unit.ts';

const [DW_LNCT_PATH, DW_LNCT_DIRECTORY_INDEX] = [1, 2];

interface PathEntry {
  readonly path: string;
  readonly directory: number;
}

/** The header of a unit's line number program (DWARF 5, section 6.2.4). */
export class LineHeader {
  /** The offsets of the program in `.debug_line`. */
  readonly start: number;
  readonly end: number;
  readonly instructionSize: number;
  readonly defaultIsStatement: boolean;
  readonly lineBase: number;
  readonly lineRange: number;
  readonly opcodeBase: number;
  /** The number of operands of each standard opcode, from opcode 1. */
  readonly operandCounts: Buffer;
  private readonly compilationDirectory: string;
  private readonly directories: readonly PathEntry[];
  private readonly files: readonly PathEntry[];
  private readonly paths: string[] = [];

  constructor(unit: Unit, at: number) {
    const cursor = new Cursor(unit.file.sections.line, at);
    const { end, offsetSize } = cursor.initialLength();
    const version = cursor.uint(2);
    if (version < 2 || version > 5) throw new RangeError(`unknown version ${version} of a DWARF line table`);
    if (version === 5) cursor.at += 2;
    this.start = cursor.uint(offsetSize) + cursor.at;
    this.end = end;
    this.instructionSize = cursor.byte();
    if (version >= 4) cursor.at++;
    this.defaultIsStatement = cursor.byte() !== 0;
    this.lineBase = (cursor.byte() << 24) >> 24;
    this.lineRange = cursor.byte();
    this.opcodeBase = cursor.byte();
    if (this.lineRange === 0 || this.opcodeBase === 0) throw new RangeError('invalid DWARF line table');
    this.operandCounts = cursor.bytes.subarray(cursor.at, (cursor.at += this.opcodeBase - 1));
    const format = { version, offsetSize, addressSize: unit.addressSize };
    this.directories = version === 5 ? readTable(cursor, unit, format) : readOldTable(cursor, false);
    this.files = version === 5 ? readTable(cursor, unit, format) : readOldTable(cursor, true);
    this.compilationDirectory = this.directories[0]?.path || unit.string(unit.root.compDir);
  }

  /** Returns the normalized path of a file, or '' if there is no such file. */
  path(index: number): string {
    const file = this.files[index];
    if (!file?.path) return '';
    return (this.paths[index] ??= this.resolve(file));
  }

  private resolve(file: PathEntry): string {
    // A prefix map such as Debian's replaces the root of the sources with `.`, in all paths that were absolute.
    const isRooted = (path: string): boolean =>
      posix.isAbsolute(path) || (path.startsWith('./') && this.compilationDirectory.startsWith('.'));
    return [file.directory === 0 ? '' : (this.directories[file.directory]?.path ?? ''), file.path].reduce(
      (base, part) => (isRooted(part) ? posix.normalize(part) : posix.join(base, part)),
      this.compilationDirectory,
    );
  }
}

function readTable(cursor: Cursor, unit: Unit, format: Format): PathEntry[] {
  const columns = Array.from({ length: cursor.byte() }, () => ({
    content: cursor.uleb(),
    ...encodingOf(cursor.uleb(), format),
  }));
  const entries: PathEntry[] = [];
  for (let count = cursor.uleb(); count > 0; count--) {
    const start = cursor.at;
    const entry = { path: '', directory: 0 };
    for (const { content, kind, size } of columns) {
      const raw = readValue(cursor, size);
      if (content === DW_LNCT_PATH) entry.path = unit.string({ kind, raw }, cursor.bytes);
      if (content === DW_LNCT_DIRECTORY_INDEX) entry.directory = raw;
    }
    if (cursor.at === start) throw new RangeError('invalid file in a DWARF line table');
    entries.push(entry);
  }
  return entries;
}

/** Before DWARF 5, the tables count from 1. */
function readOldTable(cursor: Cursor, hasFiles: boolean): PathEntry[] {
  const entries: PathEntry[] = [{ path: '', directory: 0 }];
  for (let path: string; (path = cursor.string()) !== '';) {
    // A file's directory is followed by its time and its size.
    const [directory = 0] = hasFiles ? [cursor.uleb(), cursor.uleb(), cursor.uleb()] : [];
    entries.push({ path, directory });
  }
  return entries;
}

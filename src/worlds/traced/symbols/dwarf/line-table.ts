import { lastAtMost } from '../../../../core/binary-search.ts';
import type { AddressRange } from '../frame-ranges.ts';
import { Cursor } from './cursor.ts';
import type { LineHeader } from './line-header.ts';
import type { Sections } from './sections.ts';

const LNS = {
  extended: 0,
  copy: 1,
  advancePc: 2,
  advanceLine: 3,
  setFile: 4,
  negateStmt: 6,
  constAddPc: 8,
  fixedAdvancePc: 9,
} as const;
const [DW_LNE_END_SEQUENCE, DW_LNE_SET_ADDRESS] = [1, 2];

/** The instructions of a line. GCC emits several rows for one address, of which all but the last are empty. */
export interface Row extends AddressRange {
  readonly file: string;
  readonly line: number;
  /** Whether a statement begins here. */
  readonly isStatement: boolean;
}

/** Contiguous code, with the offset of its instructions in the line number program. */
interface Sequence extends AddressRange {
  readonly at: number;
}

/** The line number program of a unit (DWARF 5, section 6.2). Its rows are decoded on demand. */
export class LineTable {
  /** Sorted by address, without discarded code. */
  readonly sequences: Sequence[] = [];
  private readonly header: LineHeader;
  private readonly bytes: Buffer;
  /** The rows of the sequences that contain several functions. */
  private readonly shared = new Map<Sequence, Row[]>();

  constructor(header: LineHeader, { line, isCode }: Sections) {
    this.header = header;
    this.bytes = line.subarray(0, header.end);
    for (const cursor = new Cursor(this.bytes, header.start); cursor.at < header.end;) {
      const { at } = cursor;
      const { start, end } = this.run(cursor, null);
      if (start < end && isCode(start, end)) this.sequences.push({ start, end, at });
    }
    this.sequences.sort((a, b) => a.start - b.start);
  }

  /** Returns the rows of a range of a function, sorted by address. */
  rowsIn({ start, end }: AddressRange): Row[] {
    const { sequences } = this;
    const sequence = sequences[lastAtMost(sequences.length, (i) => sequences[i]!.start, end - 1)];
    if (sequence === undefined || start >= sequence.end) return [];
    const rows = this.shared.get(sequence) ?? [];
    if (rows.length === 0) this.run(new Cursor(this.bytes, sequence.at), rows);
    if (start > sequence.start || end < sequence.end) this.shared.set(sequence, rows);
    const firstFrom = (address: number): number =>
      lastAtMost(rows.length, (i) => rows[i]!.start, address - 1) + 1;
    return rows.slice(firstFrom(start), firstFrom(end));
  }

  /** Runs the program to the end of a sequence, and returns its addresses. */
  private run(cursor: Cursor, rows: Row[] | null): AddressRange {
    const { header } = this;
    const { instructionSize, lineBase, lineRange, opcodeBase } = header;
    let [start, address, file, line, isStatement] = [-1, 0, 1, 1, header.defaultIsStatement];
    let last: { start: number; end: number } | null = null;
    while (cursor.at < header.end) {
      const opcode = cursor.byte();
      if (opcode >= opcodeBase || opcode === LNS.copy) {
        if (opcode >= opcodeBase) {
          address += Math.floor((opcode - opcodeBase) / lineRange) * instructionSize;
          line += lineBase + ((opcode - opcodeBase) % lineRange);
        }
        if (start < 0) start = address;
        if (rows === null) continue;
        if (last !== null) last.end = address;
        if (endsWithContinuation(rows)) rows.pop();
        rows.push(
          (last = { start: address, end: address, file: header.path(file), line, isStatement } as Row),
        );
      } else if (opcode === LNS.extended) {
        const next = cursor.uleb() + cursor.at;
        const extended = cursor.byte();
        if (extended === DW_LNE_SET_ADDRESS) address = cursor.uint(8);
        cursor.at = next;
        if (extended === DW_LNE_END_SEQUENCE) break;
      } else if (opcode === LNS.advancePc) address += cursor.uleb() * instructionSize;
      else if (opcode === LNS.advanceLine) line += cursor.sleb();
      else if (opcode === LNS.setFile) file = cursor.uleb();
      else if (opcode === LNS.negateStmt) isStatement = !isStatement;
      else if (opcode === LNS.constAddPc)
        address += Math.floor((255 - opcodeBase) / lineRange) * instructionSize;
      else if (opcode === LNS.fixedAdvancePc) address += cursor.uint(2);
      else for (let count = header.operandCounts[opcode - 1]!; count > 0; count--) cursor.uleb();
    }
    if (last !== null) last.end = address;
    return { start, end: address };
  }
}

/** Whether the last row is empty and continues a line. Its address is that of the following code, even after a call that never returns. */
function endsWithContinuation(rows: readonly Row[]): boolean {
  const [previous, last] = [rows.at(-2), rows.at(-1)!];
  if (previous === undefined || previous.start === previous.end) return false;
  return last.start === last.end && last.line === previous.line && last.file === previous.file;
}

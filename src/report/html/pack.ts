import { gzipSync } from 'node:zlib';
import { printableLines } from '../../../histories/text/printable.ts';
import { encodeColumn } from '../browser/format/columns.ts';
import { type Header, PAGE_VERSION, type Packed } from '../browser/format/header.ts';
import {
  columnsOf,
  encodingOf,
  isWide,
  TABLES,
  type TableBuilder,
  type TableName,
} from '../browser/format/tables.ts';

/** Above this many rows, times are rounded to microseconds: the finer digits are invisible and take most of the bytes. */
const MAX_EXACT_ROWS = 50_000;

/** A JSON replacer that escapes bidirectional controls and other unprintable characters in strings. */
function printableStrings(_: string, value: unknown): unknown {
  return typeof value === 'string' ? printableLines(value) : value;
}

export type Tables = { readonly [T in TableName]: TableBuilder<T> };

/** Packs a run into one gzip stream: the length of the header (32 bits), the header as JSON, the columns of all tables, and all strings. */
export function pack(
  header: Omit<Header, 'tables' | 'texts' | 'version'>,
  tables: Tables,
  texts: readonly string[],
): Buffer {
  const parts: Uint8Array[] = [];
  const packed = Object.fromEntries(
    (Object.keys(TABLES) as TableName[]).map((name) => [name, packTable(name, tables[name], parts)]),
  ) as Record<TableName, Packed>;
  const encoded = texts.map((text) => Buffer.from(printableLines(text)));
  const lengths = encodeColumn(
    encoded.map(({ length }) => length),
    'plain',
  );
  const bytes = Buffer.concat(encoded);
  const fullHeader: Header = {
    ...header,
    version: PAGE_VERSION,
    tables: packed,
    texts: { rows: texts.length, lengths: lengths.length, bytes: bytes.length },
  };
  const head = Buffer.from(JSON.stringify(fullHeader, printableStrings));
  const size = Buffer.alloc(4);
  size.writeUInt32LE(head.length);
  return gzipSync(Buffer.concat([size, head, ...parts, lengths, bytes]), { level: 9 });
}

function packTable(name: TableName, table: Readonly<Record<string, number[]>>, parts: Uint8Array[]): Packed {
  const rows = Object.values(table)[0]!.length;
  const scale = rows > MAX_EXACT_ROWS ? 1_000 : 1;
  const bytes = columnsOf(name).map(([column, content]) => {
    const values = table[column]!;
    const scaled = scale > 1 && isWide(content) ? values.map((value) => coarse(value, scale)) : values;
    const encoded = encodeColumn(scaled, encodingOf(content));
    parts.push(encoded);
    return encoded.length;
  });
  return { rows, bytes, scale };
}

/** Converts a time to coarser units. A positive time stays positive, because a duration of 0 means "never ended". */
function coarse(value: number, scale: number): number {
  return value === 0 ? 0 : Math.max(1, Math.round(value / scale));
}

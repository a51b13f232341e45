import { gzipSync } from 'node:zlib';
import { printableLines } from '../../../histories/text/printable.ts';
import { encodeColumn } from '../browser/format/columns.ts';
import { type Header, PAGE_VERSION, type Packed } from '../browser/format/header.ts';
import {
  columnsOf,
  encodingOf,
  type Filling,
  isWide,
  TABLES,
  type TableName,
} from '../browser/format/tables.ts';

/** With more rows than these, times are kept to the microsecond: nobody sees the rest, and it is most of the bytes. */
const MANY = 50_000;

/** Names, values and errors may hold what turns the text around them, or what no font has. */
function shown(_: string, value: unknown): unknown {
  return typeof value === 'string' ? printableLines(value) : value;
}

export type Tables = { readonly [T in TableName]: Filling<T> };

/** A run in one gzip stream: the length of the header (32 bits), the header as JSON, the columns of all tables, and all texts. */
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
  const whole: Header = {
    ...header,
    version: PAGE_VERSION,
    tables: packed,
    texts: { rows: texts.length, lengths: lengths.length, bytes: bytes.length },
  };
  const head = Buffer.from(JSON.stringify(whole, shown));
  const size = Buffer.alloc(4);
  size.writeUInt32LE(head.length);
  return gzipSync(Buffer.concat([size, head, ...parts, lengths, bytes]), { level: 9 });
}

function packTable(name: TableName, table: Readonly<Record<string, number[]>>, parts: Uint8Array[]): Packed {
  const rows = Object.values(table)[0]!.length;
  const scale = rows > MANY ? 1_000 : 1;
  const bytes = columnsOf(name).map(([column, content]) => {
    const values = table[column]!;
    const scaled = scale > 1 && isWide(content) ? values.map((value) => coarse(value, scale)) : values;
    const encoded = encodeColumn(scaled, encodingOf(content));
    parts.push(encoded);
    return encoded.length;
  });
  return { rows, bytes, scale };
}

/** A time in coarser units. A positive one stays positive: a span of 0 means that there was no end. */
function coarse(value: number, scale: number): number {
  return value === 0 ? 0 : Math.max(1, Math.round(value / scale));
}

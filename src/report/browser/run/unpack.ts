import { decodeColumn } from '../format/columns.ts';
import { type Header, PAGE_VERSION } from '../format/header.ts';
import { columnsOf, encodingOf, isWide, TABLES, type Table, type TableName } from '../format/tables.ts';

export type Tables = { readonly [T in TableName]: Table<T> };

/** A run as unpacked from a page. */
export interface Unpacked {
  readonly header: Header;
  readonly tables: Tables;
  /** Looks up a string by index. Strings are decoded on demand. */
  readonly text: (number: number) => string;
}

/** The page's format is newer than this code supports. */
export class NewerPageError extends Error {}

/** Unpacks a run: decompresses it with the browser's gzip support, then decodes the columns. */
export async function unpack(base64: string): Promise<Unpacked> {
  const stream = new Blob([bytesOf(base64)]).stream().pipeThrough(new DecompressionStream('gzip'));
  return read(new Uint8Array(await new Response(stream).arrayBuffer()));
}

/** Decodes the output of `pack`, after decompression. */
export function read(bytes: Uint8Array): Unpacked {
  const size = new DataView(bytes.buffer, bytes.byteOffset).getUint32(0, true);
  const header: Header = JSON.parse(new TextDecoder().decode(bytes.subarray(4, 4 + size)));
  if (header.version > PAGE_VERSION)
    throw new NewerPageError(`a newer Momus wrote it, in version ${header.version} of its format`);
  let at = 4 + size;
  const take = (length: number) => {
    at += length;
    return bytes.subarray(at - length, at);
  };
  const tables = Object.fromEntries(
    (Object.keys(TABLES) as TableName[]).map((name) => [name, readTable(name, header, take)]),
  ) as unknown as Tables;
  const { rows, lengths, bytes: length } = header.texts;
  const sizes = decodeColumn(take(lengths), new Int32Array(rows), 'plain');
  return { header, tables, text: stringReader(sizes, take(length)) };
}

function readTable(name: TableName, { tables }: Header, take: (length: number) => Uint8Array) {
  const { rows, bytes, scale } = tables[name];
  return Object.fromEntries(
    columnsOf(name).map(([column, content], i) => {
      const empty = isWide(content) ? new Float64Array(rows) : new Int32Array(rows);
      const values = decodeColumn(take(bytes[i]!), empty, encodingOf(content));
      if (scale > 1 && isWide(content)) for (let row = 0; row < rows; row++) values[row]! *= scale;
      return [column, values];
    }),
  );
}

export function bytesOf(base64: string): Uint8Array<ArrayBuffer> {
  const text = atob(base64);
  const bytes = new Uint8Array(text.length);
  for (let i = 0; i < text.length; i++) bytes[i] = text.charCodeAt(i);
  return bytes;
}

function stringReader(lengths: Int32Array, bytes: Uint8Array): (number: number) => string {
  const offsets = new Uint32Array(lengths.length + 1);
  for (let i = 0; i < lengths.length; i++) offsets[i + 1] = offsets[i]! + lengths[i]!;
  const decoder = new TextDecoder();
  return (number) => decoder.decode(bytes.subarray(offsets[number], offsets[number + 1]));
}

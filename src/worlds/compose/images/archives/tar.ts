import { ByteQueue } from './byte-queue.ts';

/** A file in a tar archive. */
export interface TarEntry {
  readonly name: string;
  readonly type: 'file' | 'link' | 'symlink' | 'device' | 'folder' | 'fifo';
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  /** Modification time in seconds since the epoch. */
  readonly mtime: number;
  readonly size: number;
  /** The target, if this is a link. */
  readonly target: string;
  /** Extended attributes (xattr(7)), keyed by name. */
  readonly attributes: ReadonlyMap<string, Buffer>;
  /** Offset of the content in the archive. */
  readonly at: number;
  /** Streams the content. It can be read only before the next entry is requested. */
  content(): AsyncIterable<Buffer>;
}

const BLOCK = 512;

/** Maximum size of an extended header. The kernel allows paths of 4 KiB and attributes of 64 KiB. */
const MAX_HEADER_BYTES = 4 * 1024 * 1024;

const TYPES: Readonly<Record<string, TarEntry['type']>> = {
  '\0': 'file',
  '0': 'file',
  '7': 'file',
  '1': 'link',
  '2': 'symlink',
  '3': 'device',
  '4': 'device',
  '5': 'folder',
  '6': 'fifo',
};

/** Records of extended headers, whose values may be binary. */
type Records = Map<string, Buffer>;

/**
 * Reads a tar archive in POSIX (ustar, pax) or GNU format, to the end of its stream. Throws on corrupt or unsupported
 * input.
 *
 * Momus has its own reader because the npm packages drop the binary attributes that hold Linux capabilities, or treat
 * unknown entry types as files.
 */
export async function* readTar(stream: AsyncIterable<Buffer>): AsyncGenerator<TarEntry> {
  const bytes = new ByteQueue(stream);
  try {
    yield* entriesIn(bytes);
  } finally {
    await bytes.close();
  }
}

async function* entriesIn(bytes: ByteQueue): AsyncGenerator<TarEntry> {
  const globalRecords: Records = new Map();
  let entryRecords: Records = new Map();
  for (;;) {
    const header = await bytes.exactly(BLOCK);
    if (header === undefined || header.every((byte) => byte === 0)) break;
    verifyChecksum(header);
    const type = String.fromCharCode(header[156]!);
    const records = new Map([...globalRecords, ...entryRecords]);
    // Some archives record the target's size for a link, which has no content.
    const size = '123456'.includes(type) ? 0 : Number(records.get('size') ?? numberAt(header, 124, 12));
    if (!Number.isSafeInteger(size) || size < 0) throw new Error('an entry has no valid size');
    const padding = (BLOCK - (size % BLOCK)) % BLOCK;
    // These entries hold metadata for later entries: pax headers (x, g), and GNU long names (L) and link targets (K).
    if ('xgLK'.includes(type)) {
      if (size > MAX_HEADER_BYTES) throw new Error(`a header of ${size} bytes is too long`);
      const text = (await bytes.exactly(size)) ?? Buffer.alloc(0);
      await bytes.exactly(padding);
      if (type === 'g') readRecords(text, globalRecords);
      else if (type === 'x') readRecords(text, entryRecords);
      else entryRecords.set(type === 'L' ? 'path' : 'linkpath', text.subarray(0, nulTerminatedLength(text)));
      continue;
    }
    entryRecords = new Map();
    const at = bytes.taken;
    yield { ...entryOf(header, type, records), size, at, content: () => bytes.pass(size) };
    for await (const _ of bytes.pass(at + size + padding - bytes.taken));
  }
  // Drain the stream, because the archive's digest covers all of it.
  while ((await bytes.some(BLOCK * BLOCK)).length > 0);
}

function entryOf(header: Buffer, flag: string, records: Records) {
  const name = String(records.get('path') ?? headerName(header));
  const type = TYPES[flag];
  const isSparse = [...records.keys()].some((key) => key.startsWith('GNU.sparse.'));
  if (type === undefined || isSparse)
    throw new Error(`${name} is a sparse file or has another entry type that is not supported in images`);
  const numberOf = (key: string, at: number, length: number) =>
    Number(records.get(key) ?? numberAt(header, at, length));
  return {
    name,
    // In the oldest format, a directory is a file whose name ends in a slash.
    type: type === 'file' && name.endsWith('/') ? 'folder' : type,
    mode: numberAt(header, 100, 8) & 0o7777,
    uid: numberOf('uid', 108, 8),
    gid: numberOf('gid', 116, 8),
    mtime: numberOf('mtime', 136, 12),
    target: String(records.get('linkpath') ?? textAt(header, 157, 100)),
    attributes: new Map(
      [...records].flatMap(([key, value]) => {
        const [, attribute] = /^SCHILY\.xattr\.(.+)$/.exec(key) ?? [];
        return attribute === undefined ? [] : [[attribute, value] as const];
      }),
    ),
  };
}

function headerName(header: Buffer): string {
  const name = textAt(header, 0, 100);
  // GNU format stores timestamps where POSIX stores the prefix of a long name.
  const prefix = header.toString('latin1', 257, 263) === 'ustar\0' ? textAt(header, 345, 155) : '';
  return prefix === '' ? name : `${prefix}/${name}`;
}

/** Reads records of the form `LENGTH KEY=VALUE\n`. */
function readRecords(text: Buffer, into: Records): void {
  for (let at = 0; at < text.length;) {
    const space = text.indexOf(' ', at);
    const length = Number(text.toString('latin1', at, space));
    const equals = text.indexOf('=', space);
    if (!(space > at && length > 0 && equals > space && equals < at + length && at + length <= text.length))
      throw new Error('one of its headers is damaged');
    into.set(text.toString('utf8', space + 1, equals), text.subarray(equals + 1, at + length - 1));
    at += length;
  }
}

/** Reads a numeric field: octal digits, or base-256 for values that do not fit. */
function numberAt(header: Buffer, at: number, length: number): number {
  const first = header[at]!;
  if (first < 0x80) return Number.parseInt(textAt(header, at, length).trim() || '0', 8);
  let value = first === 0xff ? -1 : first & 0x7f;
  for (const byte of header.subarray(at + 1, at + length)) value = value * 256 + byte;
  return value;
}

function textAt(header: Buffer, at: number, length: number): string {
  const field = header.subarray(at, at + length);
  return field.toString('utf8', 0, nulTerminatedLength(field));
}

function nulTerminatedLength(text: Buffer): number {
  const end = text.indexOf(0);
  return end < 0 ? text.length : end;
}

function verifyChecksum(header: Buffer): void {
  // The checksum field itself counts as spaces.
  const sum = header.reduce((total, byte, i) => total + (i >= 148 && i < 156 ? 0x20 : byte), 0);
  if (sum !== numberAt(header, 148, 8)) throw new Error('it is not a tar archive, or it is damaged');
}

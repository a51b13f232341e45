import { isUtf8 } from 'node:buffer';

const LINE_FEED = 10;
/** Maximum size of a character in bytes. The encoding is detected once this many bytes have been read. */
const MAX_CHARACTER_BYTES = 4;

/** Thrown for bytes that are invalid in the detected encoding. */
export class NotText extends Error {
  /** The number of line breaks before the invalid line, within the current chunk. */
  readonly lines: number;

  constructor(lines: number) {
    super('is not UTF-8 here; save the file as UTF-8');
    this.lines = lines;
  }
}

/**
 * A streaming text decoder for UTF-8, and for UTF-16 as Windows writes it, with or without a byte order mark. `push` throws
 * `NotText` for a legacy code page, since replacing its characters could make different values equal.
 */
export class Decoding {
  private rest: Uint8Array = new Uint8Array();
  private utf16: InstanceType<typeof TextDecoder> | undefined;
  private begun = false;

  push(chunk: Uint8Array): string {
    const bytes = this.rest.length === 0 ? chunk : Buffer.concat([this.rest, chunk]);
    if (!this.begun && bytes.length < MAX_CHARACTER_BYTES) {
      this.rest = bytes;
      return '';
    }
    return this.decodeBytes(bytes, endOfLastCharacter(bytes));
  }

  /** Flushes the remaining bytes, which may be a truncated character if the file's writer was killed. */
  end(): string {
    return this.utf16 === undefined ? stripBom(Buffer.from(this.rest).toString('utf8')) : this.utf16.decode();
  }

  private decodeBytes(bytes: Uint8Array, end: number): string {
    const first = !this.begun;
    if (first) {
      this.begun = true;
      const encoding = utf16Of(bytes);
      if (encoding !== undefined) this.utf16 = new TextDecoder(encoding, { ignoreBOM: true });
    }
    const text = this.utf16 === undefined ? this.decodeUtf8(bytes, end) : this.decodeUtf16(bytes);
    return first ? stripBom(text) : text;
  }

  private decodeUtf8(bytes: Uint8Array, end: number): string {
    const whole = bytes.subarray(0, end);
    this.rest = bytes.subarray(end);
    if (!isUtf8(whole)) throw new NotText(linesBeforeInvalid(whole));
    return Buffer.from(whole.buffer, whole.byteOffset, whole.length).toString('utf8');
  }

  private decodeUtf16(bytes: Uint8Array): string {
    this.rest = new Uint8Array();
    return this.utf16!.decode(bytes, { stream: true });
  }
}

function stripBom(text: string): string {
  return text.startsWith('\uFEFF') ? text.slice(1) : text;
}

/** Detects UTF-16 by its byte order mark, or by a zero byte in the first character, which UTF-8 text does not have. */
function utf16Of([first, second]: Uint8Array): string | undefined {
  if (first === 0xff && second === 0xfe) return 'utf-16le';
  if (first === 0xfe && second === 0xff) return 'utf-16be';
  if (first === 0 && second !== undefined && second !== 0) return 'utf-16be';
  return second === 0 && first !== 0 ? 'utf-16le' : undefined;
}

/** Returns the offset at which the last complete UTF-8 character ends. */
function endOfLastCharacter(bytes: Uint8Array): number {
  for (let back = 1; back <= Math.min(3, bytes.length); back++) {
    const byte = bytes[bytes.length - back]!;
    if ((byte & 0xc0) === 0x80) continue;
    const length = byte >= 0xf0 ? 4 : byte >= 0xe0 ? 3 : byte >= 0xc0 ? 2 : 1;
    return length > back ? bytes.length - back : bytes.length;
  }
  return bytes.length;
}

function linesBeforeInvalid(bytes: Uint8Array): number {
  let lines = 0;
  for (let from = 0; ; lines++) {
    const end = bytes.indexOf(LINE_FEED, from);
    if (end < 0 || !isUtf8(bytes.subarray(from, end))) return lines;
    from = end + 1;
  }
}

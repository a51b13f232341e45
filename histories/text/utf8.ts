// Lossless decoding of program output. As in Python's `surrogateescape` (PEP 383), a byte that is not valid UTF-8 becomes a lone
// surrogate from U+DC80 to U+DCFF. Two texts are therefore equal only if their bytes are.

import { isUtf8 } from 'node:buffer';

const ESCAPE_BASE = 0xdc00;
const ESCAPES = /[\udc80-\udcff]+/gu;
const EMPTY = Buffer.alloc(0);

/** Decodes a stream. The result does not depend on how the stream is split into chunks. */
export class Utf8Decoder {
  /** The start of a character that the next chunk may complete. */
  private pending = EMPTY;

  write(chunk: Uint8Array): string {
    const bytes = Buffer.concat([this.pending, chunk]);
    const end = completeLength(bytes);
    this.pending = end === bytes.length ? EMPTY : Buffer.from(bytes.subarray(end));
    return decode(bytes.subarray(0, end));
  }

  /** Returns the bytes of an unfinished character, and starts a new stream. */
  end(): string {
    const text = decode(this.pending);
    this.pending = EMPTY;
    return text;
  }
}

/** Replaces invalid bytes with U+FFFD, as an ordinary decoder does. */
export function replaceInvalidBytes(text: string): string {
  return text.replace(ESCAPES, (escapes) => Buffer.from(escapes, 'latin1').toString());
}

/** Formats invalid bytes for a message, as in `M\xfcller`. */
export function showInvalidBytes(text: string): string {
  return text.replace(ESCAPES, (escapes) =>
    Buffer.from(escapes, 'latin1').toString('hex').replace(/../g, '\\x$&'),
  );
}

function decode(bytes: Buffer): string {
  if (isUtf8(bytes)) return bytes.toString();
  const parts: string[] = [];
  let from = 0;
  for (let i = 0; i < bytes.length; ) {
    const [byte, length] = [bytes[i]!, sequenceLength(bytes[i]!)];
    if (length === 1 ? byte < 0x80 : isUtf8(bytes.subarray(i, i + length))) i += length;
    else {
      parts.push(bytes.toString('utf8', from, i), String.fromCharCode(ESCAPE_BASE + byte));
      from = ++i;
    }
  }
  return parts.join('') + bytes.toString('utf8', from);
}

/** The number of bytes before an unfinished last character. */
function completeLength(bytes: Buffer): number {
  const { length } = bytes;
  for (let i = length - 1; i >= Math.max(0, length - 3) && bytes[i]! >= 0x80; i--)
    if (i + sequenceLength(bytes[i]!) > length) return i;
  return length;
}

function sequenceLength(first: number): number {
  if (first < 0xc2 || first > 0xf4) return 1;
  return first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
}

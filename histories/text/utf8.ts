// Lossless decoding of program output. As in Python's `surrogateescape` (PEP 383), a byte that is not valid UTF-8 becomes a lone
// surrogate from U+DC80 to U+DCFF. Two texts are therefore equal only if their bytes are.

import { isUtf8 } from 'node:buffer';

const ESCAPE_BASE = 0xdc00;
const ESCAPES = /[\udc80-\udcff]+/gu;
const EMPTY = Buffer.alloc(0);

/** In bytes read as Latin-1: a sequence with the shape of a character, or else a single byte. */
const NON_ASCII = /[\xc2-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\xf0-\xf4][\x80-\xbf]{3}|[\x80-\xff]/g;
/** In bytes read as Latin-1: an unfinished last character. */
const UNFINISHED = /(?:[\xc2-\xf4]|[\xe0-\xf4][\x80-\xbf]|[\xf0-\xf4][\x80-\xbf]{2})$/;

/** Decodes a stream. The result does not depend on how the stream is split into chunks. */
export class Utf8Decoder {
  /** The start of a character that the next chunk may complete. */
  private pending = EMPTY;

  write(chunk: Uint8Array): string {
    const bytes = Buffer.concat([this.pending, chunk]);
    const end = bytes.length - (UNFINISHED.exec(bytes.toString('latin1', bytes.length - 3))?.[0].length ?? 0);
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

/** Node has no lossless decoder, so text with invalid bytes is validated one character at a time. */
function decode(bytes: Buffer): string {
  if (isUtf8(bytes)) return bytes.toString();
  return bytes.toString('latin1').replace(NON_ASCII, (sequence) => {
    const part = Buffer.from(sequence, 'latin1');
    return isUtf8(part)
      ? part.toString()
      : String.fromCharCode(...[...part].map((byte) => ESCAPE_BASE + byte));
  });
}

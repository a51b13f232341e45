import { Decoding, NotText } from '../../../histories/text/encoding.ts';
import { UsageError } from '../errors/usage-error.ts';

/** Decodes a file as UTF-8 or UTF-16. Throws a `UsageError` with `file:line` for any other encoding. */
export function textOf(bytes: Uint8Array, file: string): string {
  const decoding = new Decoding();
  try {
    const text = decoding.push(bytes);
    const last = decoding.end();
    // The file is complete, so a truncated last character is invalid.
    if (last.endsWith('\uFFFD')) throw new NotText(text.split('\n').length - 1);
    return text + last;
  } catch (cause) {
    if (!(cause instanceof NotText)) throw cause;
    throw new UsageError(`${file}:${cause.lines + 1}: ${cause.message}`, { cause });
  }
}

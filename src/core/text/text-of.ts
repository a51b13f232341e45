import { isUtf8 } from 'node:buffer';
import { NOT_UTF8, startsWithNul } from '../../../histories/text/encoding.ts';
import { UsageError } from '../errors/usage-error.ts';

/** Decodes a UTF-8 file, without its byte order mark. Throws a `UsageError` for any other encoding. */
export function textOf(bytes: Uint8Array, file: string): string {
  if (!isUtf8(bytes) || startsWithNul(bytes)) throw new UsageError(`${file}: ${NOT_UTF8}`);
  return new TextDecoder().decode(bytes);
}

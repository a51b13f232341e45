/**
 * In a file name that is not UTF-8, a non-ASCII byte `b` is represented as the lone surrogate `ESCAPE + b`, which never
 * occurs in valid text (PEP 383).
 */
const ESCAPE = 0xdc00;

const STRICT_UTF8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** Converts a path from bytes to text. `bytesOfPath` restores it exactly, even if it is not UTF-8. */
export function pathOfBytes(bytes: Uint8Array): string {
  try {
    return STRICT_UTF8.decode(bytes);
  } catch {
    return Buffer.from(bytes).toString('latin1').split('/').map(textOfName).join('/');
  }
}

function textOfName(latin1: string): string {
  try {
    return STRICT_UTF8.decode(Buffer.from(latin1, 'latin1'));
  } catch {
    return latin1.replace(/[\x80-\xff]/g, (byte) => String.fromCharCode(ESCAPE + byte.charCodeAt(0)));
  }
}

export function bytesOfPath(path: string): Buffer {
  if (!/\p{Surrogate}/u.test(path)) return Buffer.from(path);
  const bytesOfName = (text: string) =>
    /^[\0-\x7f\udc80-\udcff]*$/.test(text)
      ? Buffer.from(Array.from({ length: text.length }, (_, i) => text.charCodeAt(i) & 0xff))
      : Buffer.from(text);
  return Buffer.concat(
    path.split('/').flatMap((part, i) => (i === 0 ? [bytesOfName(part)] : [SLASH, bytesOfName(part)])),
  );
}

const SLASH = Buffer.from('/');

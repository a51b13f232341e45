import { isUtf8 } from 'node:buffer';

/** Decodes a Latin-1 string of bytes as UTF-8. In binary data, the bytes that are not printable ASCII become `\xNN`. */
export function decoded(latin1: string): string {
  if (!/[\x80-\xff]/.test(latin1)) return latin1;
  const bytes = Buffer.from(latin1, 'latin1');
  if (isUtf8(bytes)) return bytes.toString();
  return latin1.replace(/[^ -[\]-~]/g, (byte) => `\\x${byte.charCodeAt(0).toString(16).padStart(2, '0')}`);
}

const MAX_WORD = 100;

/** Formats an argument or a reply on one line, truncated, and in quotes unless it is one word. */
export function displayed(latin1: string): string {
  // The cut must not split a UTF-8 sequence.
  const head =
    latin1.length > MAX_WORD ? latin1.slice(0, MAX_WORD).replace(/[\xc0-\xff][\x80-\xbf]*$/, '') : latin1;
  const text = decoded(head) + (head === latin1 ? '' : '…');
  return text === '' || /[\s\p{Cc}]/u.test(text) ? JSON.stringify(text) : text;
}

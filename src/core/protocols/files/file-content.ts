import { isUtf8 } from 'node:buffer';
import { createHash } from 'node:crypto';
import type { Disk, Entry } from '../disk.ts';

/** A larger file is compared by its hash. */
const MAX_TEXT_BYTES = 2 ** 20;

/** A larger file is compared only by its size. */
export const MAX_HASHED_BYTES = 2 ** 26;

/** The content of a directory entry as plain JSON: parsed JSON, text, or the size and hash of other data. */
export function contentOf(disk: Disk, path: string, { type, size, target }: Entry): unknown {
  if (type !== 'file') return target === undefined ? { type } : { type: 'link', target };
  if (size > MAX_HASHED_BYTES) return { size };
  const bytes = disk.read(path, 0, size);
  if (size > MAX_TEXT_BYTES || bytes.includes(0) || !isUtf8(bytes)) return digestOf(bytes);
  const text = bytes.toString();
  // A number that JavaScript would round must stay text.
  if (/(^|[:,[])\s*-?\d{16}/.test(text)) return text;
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}

/** Describes binary data by its size and the start of its SHA-256 hash. */
export function digestOf(bytes: Uint8Array): { readonly size: number; readonly hash: string } {
  return { size: bytes.length, hash: createHash('sha256').update(bytes).digest('hex').slice(0, 32) };
}

import { isUtf8 } from 'node:buffer';
import { createHash } from 'node:crypto';
import type { Disk, Entry } from '../disk.ts';
import { isTooDeep } from '../http/content.ts';

/** A larger file is compared by its hash. */
const MAX_TEXT_BYTES = 2 ** 20;

/** A larger file is compared only by its size. */
export const MAX_HASHED_BYTES = 2 ** 26;

/** The state of a directory entry. */
export interface FileState {
  /** Plain JSON: parsed JSON, text, or the size and hash of other data. */
  readonly content: unknown;
  readonly isBinary: boolean;
}

/** Reads a directory entry. */
export function stateOf(disk: Disk, path: string, { type, size, target }: Entry): FileState {
  if (type !== 'file')
    return { content: target === undefined ? { type } : { type: 'link', target }, isBinary: false };
  if (size > MAX_HASHED_BYTES) return { content: { size }, isBinary: true };
  const bytes = disk.read(path, 0, size);
  const isBinary = bytes.includes(0) || !isUtf8(bytes);
  return {
    content: isBinary || size > MAX_TEXT_BYTES ? digestOf(bytes) : parsed(bytes.toString()),
    isBinary,
  };
}

function parsed(text: string): unknown {
  // A number that JavaScript would round must stay text.
  if (/(^|[:,[])\s*-?\d{16}/.test(text)) return text;
  try {
    const value: unknown = JSON.parse(text);
    return isTooDeep(value) ? text : value;
  } catch {
    return text;
  }
}

/** Describes binary data by its size and the start of its SHA-256 hash. */
export function digestOf(bytes: Uint8Array): { readonly size: number; readonly hash: string } {
  return { size: bytes.length, hash: createHash('sha256').update(bytes).digest('hex').slice(0, 32) };
}

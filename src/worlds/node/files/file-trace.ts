import type { Happening } from '../../../core/world/happening.ts';
import type { Inode } from './inode.ts';

/** A trace event for a change, sync or loss of a file, without its time and machine. */
export type FileTraceEvent =
  Extract<Happening, { what: 'disk' | 'synced' | 'lost' }> extends infer Event
    ? Event extends unknown
      ? Omit<Event, 'time' | 'node'>
      : never
    : never;

/** Maximum number of written bytes that a trace shows. */
const PREVIEW_BYTES = 60;

/** Returns the start of the written bytes if they are text, and otherwise their count. */
export function contentOf(bytes: Uint8Array): string {
  const text = Buffer.from(bytes.buffer, bytes.byteOffset, Math.min(bytes.length, PREVIEW_BYTES)).toString();
  // A replacement character at the very end may only be a truncated character.
  return /[^\P{Cc}\s]|\ufffd(?!$)/u.test(text) ? `${bytes.length} bytes` : text.replace(/\s+/g, ' ');
}

/** A file with its size, before or after a power loss. */
export interface SizedFile {
  readonly file: string;
  readonly inode: Inode;
  readonly size: number;
}

/**
 * Describes the effects of a power loss: files that vanished, changed size, were replaced by an earlier file, or
 * reappeared.
 */
export function lossesOf(before: readonly SizedFile[], after: readonly SizedFile[]): FileTraceEvent[] {
  const filesAfter = new Map(after.map((entry) => [entry.file, entry]));
  const pathsBefore = new Set(before.map(({ file }) => file));
  const lost = before.flatMap(({ file, inode, size }): FileTraceEvent[] => {
    const current = filesAfter.get(file);
    if (current === undefined) return [{ what: 'lost', file, left: 'is gone' }];
    if (current.size !== size) return [{ what: 'lost', file, left: `has ${current.size} of ${size} bytes` }];
    return current.inode === inode ? [] : [{ what: 'lost', file, left: 'reverted to the previous file' }];
  });
  const reappeared = after.filter(({ file }) => !pathsBefore.has(file));
  return [...lost, ...reappeared.map(({ file }) => ({ what: 'lost', file, left: 'reappeared' }) as const)];
}

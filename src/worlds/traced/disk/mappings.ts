import { readFileSync } from 'node:fs';

/** A shared mapping of a file, from /proc/PID/maps. */
export interface SharedMapping {
  readonly start: number;
  readonly end: number;
  /** The offset in the file at `start`. */
  readonly offset: number;
  readonly inode: number;
  readonly path: string;
}

/** The shared file mappings of a thread. Empty if it has exited. */
export function sharedMappings(tid: number): SharedMapping[] {
  let text: string;
  try {
    text = readFileSync(`/proc/${tid}/maps`, 'utf8');
  } catch {
    return [];
  }
  const hex = (digits = '') => Number.parseInt(digits, 16);
  return [...text.matchAll(/^(\w+)-(\w+) ...s (\w+) \S+ (\d+) +(\/.*)$/gm)].map(
    ([, start, end, offset, inode, path]) => ({
      start: hex(start),
      end: hex(end),
      offset: hex(offset),
      inode: Number(inode),
      path: path!,
    }),
  );
}

import { closeSync, openSync, readSync } from 'node:fs';
import { hasFile } from './plain-file.ts';

/** The number of bytes read at a time. */
const BLOCK_SIZE = 1 << 20;

/**
 * Streams the complete lines of a file to `onLine`, starting at byte offset `begin`. Stops early if `onLine` returns
 * `'enough'`. Returns the offset after the last line delivered.
 */
export function eachLine(file: string, begin: number, onLine: (line: string) => unknown): number {
  // Throws if the path is not a regular file.
  hasFile(file);
  const block = Buffer.alloc(BLOCK_SIZE);
  const handle = openSync(file, 'r');
  let rest = Buffer.alloc(0);
  let end = begin;
  let position = begin;
  try {
    for (;;) {
      const read = readSync(handle, block, 0, BLOCK_SIZE, position);
      if (read === 0) return end;
      position += read;
      const bytes = Buffer.concat([rest, block.subarray(0, read)]);
      let from = 0;
      for (let to = bytes.indexOf(10); to >= 0; to = bytes.indexOf(10, from)) {
        const response = onLine(bytes.toString('utf8', from, to));
        end += to + 1 - from;
        from = to + 1;
        if (response === 'enough') return end;
      }
      rest = bytes.subarray(from);
    }
  } finally {
    closeSync(handle);
  }
}

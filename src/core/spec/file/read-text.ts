import { closeSync, openSync, readSync } from 'node:fs';
import { UsageError } from '../../errors/usage-error.ts';
import { textOf } from '../../text/text-of.ts';

/** Largest size of a file: more than a script of a hundred thousand operations takes (bytes). */
const LARGEST = 16 * 2 ** 20;
const BLOCK = 2 ** 16;

/** The text of a file that a user named; `what` says which kind of file it should have been. */
export function readText(file: string, what: string): string {
  let bytes: Uint8Array;
  try {
    bytes = beginningOf(file);
  } catch (cause) {
    const code = (cause as NodeJS.ErrnoException).code;
    const why =
      code === 'ENOENT' ? 'no such file' : code === 'EISDIR' ? 'is a folder' : (cause as Error).message;
    throw new UsageError(`${file}: ${why}; name a ${what} (YAML)`, { cause });
  }
  if (bytes.length > LARGEST)
    throw new UsageError(
      `${file}: is larger than ${LARGEST / 2 ** 20} MB, which no ${what} is; name another`,
    );
  return textOf(bytes, file);
}

/** All of a file, or a little more than may be: a pipe or a device doesn't say how much there will be. */
function beginningOf(file: string): Uint8Array {
  const handle = openSync(file, 'r');
  try {
    const blocks: Buffer[] = [];
    for (let length = 0; length <= LARGEST; ) {
      const block = Buffer.allocUnsafe(BLOCK);
      const read = readSync(handle, block);
      if (read === 0) break;
      blocks.push(block.subarray(0, read));
      length += read;
    }
    return Buffer.concat(blocks);
  } finally {
    closeSync(handle);
  }
}

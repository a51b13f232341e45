import { closeSync, openSync, readSync } from 'node:fs';

const FRAME = 0xfd2fb528;
const SKIPPABLE = 0x184d2a5;
const RLE_BLOCK = 1;

/** Whether four bytes, read as a little-endian number, begin a zstd frame or a skippable frame. */
export function isZstdMagic(magic: number): boolean {
  return magic === FRAME || magic >>> 4 === SKIPPABLE;
}

/**
 * The byte ranges `[from, to)` of the zstd frames between two offsets of a file, without skippable frames (RFC 8878, section 3.1). Layers in the
 * `zstd:chunked` format have a frame for each file. Throws an `Error` for damaged data.
 */
export function zstdFrames(file: string, start: number, end: number): [from: number, to: number][] {
  const descriptor = openSync(file, 'r');
  const bytes = Buffer.alloc(4);
  const frames: [number, number][] = [];
  let at = start;
  const take = (length: number): number => {
    if (at + length > end || readSync(descriptor, bytes, 0, length, at) < length) throw damaged();
    at += length;
    return bytes.readUIntLE(0, length);
  };
  try {
    while (at < end) {
      const from = at;
      const magic = take(4);
      if (!isZstdMagic(magic)) throw damaged();
      if (magic !== FRAME) {
        const size = take(4);
        at += size;
        continue;
      }
      const flags = take(1);
      const isSingleSegment = (flags & 0x20) !== 0;
      const contentSize = [isSingleSegment ? 1 : 0, 2, 4, 8][flags >> 6]!;
      const dictionary = [0, 1, 2, 4][flags & 3]!;
      at += (isSingleSegment ? 0 : 1) + dictionary + contentSize;
      for (let isLast = false; !isLast; ) {
        const block = take(3);
        isLast = (block & 1) !== 0;
        at += ((block >> 1) & 3) === RLE_BLOCK ? 1 : block >> 3;
      }
      const hasChecksum = (flags & 4) !== 0;
      if (hasChecksum) at += 4;
      frames.push([from, at]);
    }
    if (at > end) throw damaged();
    return frames;
  } finally {
    closeSync(descriptor);
  }
}

function damaged(): Error {
  return new Error('a layer is damaged: it has an invalid or incomplete zstd frame');
}

/** Access to the contents of a regular file, independent of how a disk stores them. */
export interface FileBytes {
  readonly size: number;
  /** Copies up to `length` bytes from offset `at`. */
  copy(at: number, length: number): Uint8Array;
  /** Writes at offset `at`. A gap after the previous end of the file reads as zeros. */
  write(bytes: Uint8Array, at: number): void;
  /** Truncates or zero-extends the file. Returns an undo function, to be called only after all later changes are undone. */
  resize(size: number): () => void;
}

/** An undoable change to a file's contents. The changes of a file must be undone in reverse order. */
export interface DataChange {
  readonly file: FileBytes;
  readonly at: number;
  /** Bytes written from `at` on; 0 when only the size changed. */
  readonly length: number;
  readonly sizeBefore: number;
  readonly sizeAfter: number;
  /** The bytes that the write replaced, up to the previous end of the file. */
  readonly before: Uint8Array;
  /** A hash of the content. It is set for a change that was detected after the fact, because its sequence number does not identify it. */
  readonly digest?: string;
  /** Undoes the change, except for the first `kept` written bytes (a torn write). */
  undo(kept: number): void;
}

const NO_BYTES = new Uint8Array(0);

export function writeBytes(file: FileBytes, bytes: Uint8Array, at: number): DataChange {
  const { size: sizeBefore } = file;
  const { length } = bytes;
  const before = file.copy(at, length);
  file.write(bytes, at);
  return {
    file,
    at,
    length,
    sizeBefore,
    sizeAfter: file.size,
    before,
    undo(kept) {
      const part = file.copy(at, kept);
      file.resize(sizeBefore);
      file.write(before, at);
      file.write(part, at);
    },
  };
}

export function resizeBytes(file: FileBytes, size: number): DataChange {
  const { size: sizeBefore } = file;
  return {
    file,
    at: size,
    length: 0,
    sizeBefore,
    sizeAfter: size,
    before: NO_BYTES,
    undo: file.resize(size),
  };
}

/** Flips a bit permanently (bit rot). */
export function flipBitOf(file: FileBytes, at: number, bit: number): void {
  const byte = file.copy(at, 1);
  byte[0]! ^= 1 << bit;
  file.write(byte, at);
}

/** Caps `undoBytesOf`. The cap is far above any memory limit, but keeps sums exact when a huge sparse file is truncated. */
const MAX_HELD = 2 ** 32;

/** Returns the number of bytes that must be kept to undo a change. */
export function undoBytesOf({ at, length, sizeBefore, sizeAfter }: DataChange): number {
  const replaced = length === 0 ? sizeBefore - sizeAfter : Math.min(sizeBefore, at + length) - at;
  return Math.min(MAX_HELD, Math.max(0, replaced));
}

import { isPageSize, type Pages } from './pages.ts';

const HEADER_BYTES = 32;
const FRAME_HEADER_BYTES = 24;

/** The magic number of a log with little-endian checksums. The next number means big-endian. */
const MAGIC = 0x377f0682;

type Checksum = readonly [number, number];

/** Returns bytes of the log. The result is short at the end of the file. */
type Read = (at: number, length: number) => Buffer;

/** The committed frames of a write-ahead log. It parses each frame once, as long as the log only grows. */
export class WriteAheadLog {
  private readonly frames = new Map<number, Buffer>();
  /** The number of pages in the database after the last commit. Undefined if the log has no commit. */
  private pageCount: number | undefined;
  private header: Buffer = Buffer.alloc(0);
  /** The header of the last commit frame and its offset, or else the header of the log. It ends with the running checksum. */
  private last = { at: 0, bytes: this.header };
  private end = HEADER_BYTES;

  /** Reads the log, and returns the pages of the database file with its commits applied. */
  applyTo(pages: Pages, read: Read): Pages {
    const header = read(0, HEADER_BYTES);
    const { last } = this;
    if (!header.equals(this.header) || !read(last.at, last.bytes.length).equals(last.bytes)) {
      this.frames.clear();
      this.pageCount = undefined;
      this.header = header;
      this.last = { at: 0, bytes: header };
      this.end = HEADER_BYTES;
    }
    const isValid = header.length === HEADER_BYTES && header.readUInt32BE(0) >>> 1 === MAGIC >>> 1;
    if (isValid && isPageSize(header.readUInt32BE(8))) this.readFrames(read);
    if (this.pageCount === undefined) return pages;
    const applied = pages.slice(0, this.pageCount);
    const limit = Math.min(this.pageCount, 2 * (pages.length + this.frames.size));
    for (const [number, page] of this.frames) if (number <= limit) applied[number - 1] = page;
    return applied;
  }

  private readFrames(read: Read): void {
    const { header } = this;
    const frameBytes = FRAME_HEADER_BYTES + header.readUInt32BE(8);
    const isBigEndian = header.readUInt32BE(0) !== MAGIC;
    const uncommitted = new Map<number, Buffer>();
    let checksum = storedChecksum(this.last.bytes);
    for (let at = this.end; ; at += frameBytes) {
      const frame = read(at, frameBytes);
      // Frames from before the log was restarted have another salt.
      if (frame.length < frameBytes || !frame.subarray(8, 16).equals(header.subarray(16, 24))) return;
      const [frameHeader, page] = [frame.subarray(0, FRAME_HEADER_BYTES), frame.subarray(FRAME_HEADER_BYTES)];
      checksum = extend(extend(checksum, frame.subarray(0, 8), isBigEndian), page, isBigEndian);
      if (frame.readUInt32BE(0) === 0 || checksum.join() !== storedChecksum(frameHeader).join()) return;
      uncommitted.set(frame.readUInt32BE(0), page);
      if (frame.readUInt32BE(4) === 0) continue;
      for (const [number, committed] of uncommitted) this.frames.set(number, committed);
      uncommitted.clear();
      this.pageCount = frame.readUInt32BE(4);
      this.last = { at, bytes: frameHeader };
      this.end = at + frameBytes;
    }
  }
}

function storedChecksum(header: Buffer): Checksum {
  return [header.readUInt32BE(header.length - 8), header.readUInt32BE(header.length - 4)];
}

function extend(checksum: Checksum, bytes: Buffer, isBigEndian: boolean): Checksum {
  const words = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  let [first, second] = checksum;
  for (let at = 0; at < bytes.length; at += 8) {
    first = (first + words.getUint32(at, !isBigEndian) + second) >>> 0;
    second = (second + words.getUint32(at + 4, !isBigEndian) + first) >>> 0;
  }
  return [first, second];
}

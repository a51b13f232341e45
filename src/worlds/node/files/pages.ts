import type { FileContent } from './inode.ts';

/** Page size in bytes: large enough that a big file has few pages, and small enough that a small change is cheap. */
const PAGE = 65_536;

/** A shared empty array. Most writes overwrite nothing, and allocating an array would cost more than the write. */
const EMPTY = new Uint8Array(0);

/**
 * A file's contents, stored in pages so that the cost of a write does not depend on the file's size. Pages are
 * copy-on-write: a missing page reads from `below`, the contents of a real file, and as zeros beyond that.
 */
export class Pages implements FileContent {
  size: number;
  private belowSize: number;
  private readonly below: (() => Uint8Array) | null;
  /** A page may be shorter than `PAGE`, in which case the rest reads as zeros. */
  private readonly pages = new Map<number, Uint8Array>();

  /** `below` is called lazily, and its bytes are never modified. */
  constructor(below: (() => Uint8Array) | null = null, belowSize = 0) {
    this.below = below;
    this.belowSize = belowSize;
    this.size = belowSize;
  }

  /** Whether the file was written here, as opposed to an unmodified real file. */
  get isOwn(): boolean {
    return this.below === null || this.pages.size > 0;
  }

  /** Reads into `out` from offset `at`. Returns the number of bytes read, which is short at the end of the file. */
  read(out: Uint8Array, at: number): number {
    const count = Math.max(0, Math.min(out.length, this.size - at));
    for (let done = 0; done < count; ) {
      const index = Math.floor((at + done) / PAGE);
      const from = at + done - index * PAGE;
      const length = Math.min(count - done, PAGE - from);
      this.readPage(index, from, out.subarray(done, done + length));
      done += length;
    }
    return count;
  }

  /** Copies up to `length` bytes from offset `at`. */
  copy(at: number, length: number): Uint8Array {
    const count = Math.min(length, this.size - at);
    if (count <= 0) return EMPTY;
    const bytes = new Uint8Array(count);
    this.read(bytes, at);
    return bytes;
  }

  write(bytes: Uint8Array, at: number): void {
    for (let done = 0; done < bytes.length; ) {
      const index = Math.floor((at + done) / PAGE);
      const from = at + done - index * PAGE;
      const length = Math.min(bytes.length - done, PAGE - from);
      this.writable(index, from + length).set(bytes.subarray(done, done + length), from);
      done += length;
    }
    if (bytes.length > 0) this.size = Math.max(this.size, at + bytes.length);
  }

  /** Truncates or extends the file. Returns a function that restores the previous size and bytes. */
  resize(size: number): () => void {
    const { size: sizeBefore, belowSize: belowBefore } = this;
    const whole = Math.ceil(size / PAGE);
    const part = this.copy(size, whole * PAGE - size);
    const cut = size < sizeBefore ? [...this.pages].filter(([index]) => index >= whole) : [];
    for (const [index] of cut) this.pages.delete(index);
    this.pages.get(whole - 1)?.fill(0, size - (whole - 1) * PAGE);
    this.size = size;
    this.belowSize = Math.min(this.belowSize, size);
    return () => {
      const kept = Math.min(this.size, sizeBefore);
      this.resize(kept);
      this.write(part, kept);
      for (const [index, page] of cut) this.pages.set(index, page);
      this.size = sizeBefore;
      this.belowSize = belowBefore;
    };
  }

  private readPage(index: number, from: number, out: Uint8Array): void {
    const page = this.pages.get(index);
    const start = index * PAGE + from;
    const source =
      page?.subarray(from, from + out.length) ??
      (start < this.belowSize
        ? this.below!().subarray(start, Math.min(this.belowSize, start + out.length))
        : null);
    if (source !== null) out.set(source);
    out.fill(0, source?.length ?? 0);
  }

  /** Returns a page, allocated or grown to at least `length` bytes. */
  private writable(index: number, length: number): Uint8Array {
    const old = this.pages.get(index);
    if (old !== undefined && old.length >= length) return old;
    const shown = Math.min(PAGE, Math.max(0, this.belowSize - index * PAGE));
    const page = new Uint8Array(Math.min(PAGE, Math.max(length, old === undefined ? shown : 2 * old.length)));
    if (old !== undefined) page.set(old);
    else if (shown > 0) this.readPage(index, 0, page.subarray(0, shown));
    this.pages.set(index, page);
    return page;
  }
}

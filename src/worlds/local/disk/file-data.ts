import { closeSync, ftruncateSync, readSync, writeSync } from 'node:fs';
import type { FileBytes } from '../../../core/faults/file-bytes.ts';
import type { ByteRange } from '../../../core/faults/storage/disk-event.ts';
import { removeFile } from '../../../core/runtime/remove.ts';
import { openAnyway } from './open-anyway.ts';

const NOTHING = Buffer.alloc(0);

/** The bytes of a regular file, as programs see them now, in a file of the real disk. */
export class FileData implements FileBytes {
  size = 0;
  /** Open handles of programs. */
  handles = 0;
  private path: string;
  private fd: number | null = null;
  private reader: number | null = null;
  private written = false;
  private readonly isShared: boolean;

  /**
   * `size`: null for a new file; else the size of an existing one, which programs read directly, so that its real
   * length must always be the one that they are to see.
   */
  constructor(path: string, size: number | null = null) {
    this.path = path;
    this.isShared = size !== null;
    if (size === null) return;
    this.size = size;
    this.written = true;
  }

  /** Reads into `out`; the answer: bytes read, fewer than `length` at the end of the file. */
  read(out: Buffer, at: number, length: number, from: number): number {
    const wanted = Math.min(length, this.size - from);
    if (wanted <= 0) return 0;
    const got = this.written ? readSync(this.open(), out, at, wanted, from) : 0;
    // The rest was never written: a hole.
    if (got < wanted) out.fill(0, at + got, at + wanted);
    return wanted;
  }

  copy(at: number, length: number): Buffer {
    const there = Math.min(length, this.size - at);
    if (there <= 0) return NOTHING;
    const copy = Buffer.allocUnsafe(there);
    this.read(copy, 0, there, at);
    return copy;
  }

  write(bytes: Uint8Array, at: number): void {
    if (bytes.length === 0) return;
    const fd = this.open();
    let done = 0;
    while (done < bytes.length) done += writeSync(fd, bytes, done, bytes.length - done, at + done);
    this.size = Math.max(this.size, at + bytes.length);
  }

  resize(size: number): () => void {
    const { size: sizeBefore } = this;
    const cut = this.dataRanges(size, sizeBefore).map(
      ([from, to]) => [from, this.copy(from, to - from)] as const,
    );
    this.setSize(size);
    return () => {
      this.setSize(sizeBefore);
      for (const [at, bytes] of cut) this.write(bytes, at);
    };
  }

  /** The parts of a range that may hold anything but zeros. */
  protected dataRanges(from: number, to: number): ByteRange[] {
    return [[from, to]];
  }

  /** Holds the file open for reading alone until it is used again: the kernel runs no program that somebody may write (ETXTBSY). */
  letRun(): void {
    if (this.fd === null) return;
    this.reader ??= openAnyway(`/proc/self/fd/${this.fd}`, 'r');
    closeSync(this.fd);
    this.fd = null;
    this.path = `/proc/self/fd/${this.reader}`;
  }

  /** Closes the real file, once no program has this one open. */
  close(): void {
    for (const fd of [this.fd, this.reader]) if (fd !== null) closeSync(fd);
    this.fd = null;
    this.reader = null;
  }

  /** Deletes the real file, once nothing leads to this one. */
  remove(): void {
    this.close();
    if (this.written) removeFile(this.path);
  }

  /** A descriptor from which the file can be read. */
  descriptor(): number {
    return this.fd ?? this.reader ?? this.open();
  }

  private setSize(size: number): void {
    // A file of which only this one knows may be shorter, never longer, or old bytes would come back when it grows.
    if (this.isShared || (size < this.size && this.written)) ftruncateSync(this.open(), size);
    this.size = size;
  }

  private open(): number {
    this.fd ??= openAnyway(this.path, this.written ? 'r+' : 'w+');
    this.written = true;
    return this.fd;
  }
}

import { closeSync, ftruncateSync, readSync, writeSync } from 'node:fs';
import type { FileBytes } from '../../../core/faults/file-bytes.ts';
import type { ByteRange } from '../../../core/faults/storage/disk-event.ts';
import { removeFile } from '../../../core/runtime/remove.ts';
import { openIgnoringPermissions } from './ignore-permissions.ts';

const EMPTY = Buffer.alloc(0);

/** The current contents of a regular file, stored in a backing file on the real disk. */
export class FileData implements FileBytes {
  size = 0;
  /** Number of handles that programs have open. */
  handles = 0;
  private path: string;
  private fd: number | null = null;
  private readOnlyFd: number | null = null;
  private hasBackingFile = false;
  private readonly isShared: boolean;

  /**
   * `size` is null for a new file. Otherwise it is the size of an existing file that programs read directly, so the
   * backing file's length must always match the visible size.
   */
  constructor(path: string, size: number | null = null) {
    this.path = path;
    this.isShared = size !== null;
    if (size === null) return;
    this.size = size;
    this.hasBackingFile = true;
  }

  /** Reads into `out` and returns the number of bytes read, which is less than `length` at the end of the file. */
  read(out: Buffer, at: number, length: number, from: number): number {
    const wanted = Math.min(length, this.size - from);
    if (wanted <= 0) return 0;
    const bytesRead = this.hasBackingFile ? readSync(this.open(), out, at, wanted, from) : 0;
    // The rest was never written: a hole.
    if (bytesRead < wanted) out.fill(0, at + bytesRead, at + wanted);
    return wanted;
  }

  copy(at: number, length: number): Buffer {
    const available = Math.min(length, this.size - at);
    if (available <= 0) return EMPTY;
    const copy = Buffer.allocUnsafe(available);
    this.read(copy, 0, available, at);
    return copy;
  }

  write(bytes: Uint8Array, at: number): void {
    if (bytes.length === 0) return;
    const fd = this.open();
    let done = 0;
    while (done < bytes.length) done += writeSync(fd, bytes, done, bytes.length - done, at + done);
    this.size = Math.max(this.size, at + bytes.length);
  }

  /** Changes the file's size, and returns a function that undoes the change. */
  resize(size: number): () => void {
    const { size: sizeBefore } = this;
    const truncated = this.dataRanges(size, sizeBefore).map(
      ([from, to]) => [from, this.copy(from, to - from)] as const,
    );
    this.setSize(size);
    return () => {
      this.setSize(sizeBefore);
      for (const [at, bytes] of truncated) this.write(bytes, at);
    };
  }

  /** Returns the parts of a range that may contain nonzero bytes. */
  protected dataRanges(from: number, to: number): ByteRange[] {
    return [[from, to]];
  }

  /**
   * Reopens the file read-only until its next use. The kernel refuses to execute a file that is open for writing
   * (ETXTBSY).
   */
  letRun(): void {
    if (this.fd === null) return;
    this.readOnlyFd ??= openIgnoringPermissions(`/proc/self/fd/${this.fd}`, 'r');
    closeSync(this.fd);
    this.fd = null;
    this.path = `/proc/self/fd/${this.readOnlyFd}`;
  }

  /** Closes the backing file. Call it when no program has the file open. */
  close(): void {
    for (const fd of [this.fd, this.readOnlyFd]) if (fd !== null) closeSync(fd);
    this.fd = null;
    this.readOnlyFd = null;
  }

  /** Deletes the backing file. Call it when nothing refers to the file. */
  remove(): void {
    this.close();
    if (this.hasBackingFile) removeFile(this.path);
  }

  /** Returns a readable descriptor of the backing file. */
  descriptor(): number {
    return this.fd ?? this.readOnlyFd ?? this.open();
  }

  private setSize(size: number): void {
    // A private backing file may be shorter than the visible size, but never longer: stale bytes would reappear when
    // the file grows.
    if (this.isShared || (size < this.size && this.hasBackingFile)) ftruncateSync(this.open(), size);
    this.size = size;
  }

  private open(): number {
    this.fd ??= openIgnoringPermissions(this.path, this.hasBackingFile ? 'r+' : 'w+');
    this.hasBackingFile = true;
    return this.fd;
  }
}

import { createHash } from 'node:crypto';
import { readlinkSync } from 'node:fs';
import type { DataChange } from '../../../core/faults/file-bytes.ts';
import { BLOCK } from '../../../core/faults/storage/dirty-file.ts';
import type { ByteRange } from '../../../core/faults/storage/disk-event.ts';
import { FileData } from '../../local/disk/file-data.ts';
import { nextData } from '../trace/libc.ts';

/** The unit in which a mapped file is compared with its copy. */
const CHUNK = 2 ** 16;

const ZEROS = Buffer.alloc(CHUNK);

/** Scratch space for the chunk that is being compared. */
const scratch = Buffer.allocUnsafeSlow(CHUNK);

/**
 * A real file with unsynced data or a writable shared mapping. Writes through a mapping make no system call, so they are found by
 * comparing the file with a copy of what the disk model last saw.
 */
export class TrackedFile extends FileData {
  /** The last seen content, as nonzero chunks by index. Null if the file is not mapped. */
  private seen: Map<number, Buffer> | null = null;

  get isMapped(): boolean {
    return this.seen !== null;
  }

  /** The file's real path, or its last path if it was removed. An O_TMPFILE gets a fixed name, because the kernel names it after its real inode. */
  get realPath(): string {
    return readlinkSync(`/proc/self/fd/${this.descriptor()}`)
      .replace(/\/#\d+ \(deleted\)$/, '/(O_TMPFILE)')
      .replace(/ \(deleted\)$/, '');
  }

  map(): void {
    if (this.seen !== null) return;
    const seen = new Map<number, Buffer>();
    for (const index of this.chunksWithData(0, this.size)) {
      const chunk = this.readChunk(index);
      if (!chunk.equals(ZEROS)) seen.set(index, Buffer.from(chunk));
    }
    this.seen = seen;
  }

  unmap(): void {
    this.seen = null;
  }

  /** Finds the writes through mappings since the last call, as one change per block, in the chunks that overlap a range. With `peek`, the next call reports them again. */
  mappedWrites(from: number, to: number, peek = false): DataChange[] {
    const { seen, size } = this;
    if (seen === null) return [];
    const changes: DataChange[] = [];
    for (const index of this.chunksWithData(from, Math.min(to, size))) {
      const [chunk, old] = [this.readChunk(index), seen.get(index) ?? ZEROS];
      if (chunk.equals(old)) continue;
      for (let start = 0; start < CHUNK; start += BLOCK) {
        let [first, end] = [start, start + BLOCK];
        if (chunk.compare(old, first, end, first, end) === 0) continue;
        while (chunk[first] === old[first]) first++;
        while (chunk[end - 1] === old[end - 1]) end--;
        const change = this.overwrite(index * CHUNK + first, Buffer.from(old.subarray(first, end)));
        const digest = peek && createHash('sha1').update(chunk.subarray(first, end)).digest('base64');
        changes.push(digest ? { ...change, digest: `${change.at} ${digest}` } : change);
      }
      if (!peek) seen.set(index, Buffer.from(chunk));
    }
    return changes;
  }

  override write(bytes: Uint8Array, at: number): void {
    super.write(bytes, at);
    if (this.seen === null) return;
    for (let done = 0; done < bytes.length; ) {
      const index = Math.floor((at + done) / CHUNK);
      const offset = at + done - index * CHUNK;
      const part = bytes.subarray(done, done + CHUNK - offset);
      const chunk = this.seen.get(index) ?? Buffer.alloc(CHUNK);
      chunk.set(part, offset);
      this.seen.set(index, chunk);
      done += part.length;
    }
  }

  override resize(size: number): () => void {
    for (const [index, chunk] of size < this.size ? (this.seen ?? []) : [])
      if (index * CHUNK >= size) this.seen!.delete(index);
      else chunk.fill(0, Math.min(CHUNK, size - index * CHUNK));
    return super.resize(size);
  }

  protected override dataRanges(from: number, to: number): ByteRange[] {
    if (from >= to) return [];
    return Array.from(this.chunksWithData(from, to), (index) => [
      Math.max(from, index * CHUNK),
      Math.min(to, (index + 1) * CHUNK),
    ]);
  }

  private overwrite(at: number, before: Buffer): DataChange {
    const { size } = this;
    const undo = (kept: number) => this.write(before.subarray(kept), at + kept);
    return { file: this, at, length: before.length, sizeBefore: size, sizeAfter: size, before, undo };
  }

  /** Skips holes, since databases map sparse files of many gigabytes. */
  private *chunksWithData(from: number, to: number): Generator<number> {
    for (let at = from - (from % CHUNK); at < to; at += CHUNK) {
      if (!this.seen?.has(at / CHUNK)) {
        const data = nextData(this.descriptor(), at);
        if (data === null || data - (data % CHUNK) >= to) return;
        at = data - (data % CHUNK);
      }
      yield at / CHUNK;
    }
  }

  private readChunk(index: number): Buffer {
    return scratch.fill(0, this.read(scratch, 0, CHUNK, index * CHUNK));
  }
}

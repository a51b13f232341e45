import { invariant } from '../../../core/faults/invariant.ts';

/** A byte queue that keeps the chunks as they were pushed. Bytes are copied only when one `take` spans several chunks. */
export class ByteQueue {
  size = 0;
  private pieces: Uint8Array[] = [];
  /** The index of the first unconsumed chunk. */
  private first = 0;

  push(bytes: Uint8Array): void {
    if (bytes.length === 0) return;
    this.pieces.push(bytes);
    this.size += bytes.length;
  }

  /** Returns bytes to the front of the queue. */
  putBack(bytes: Uint8Array): void {
    if (bytes.length === 0) return;
    if (this.first > 0) this.pieces[--this.first] = bytes;
    else this.pieces.unshift(bytes);
    this.size += bytes.length;
  }

  /** Takes the next bytes, at most `limit`. */
  take(limit: number): Uint8Array {
    const length = Math.min(limit, this.size);
    const head = this.pieces[this.first];
    invariant((head === undefined) === (this.size === 0), 'a socket buffer knows its size', this.size);
    if (head === undefined || length === 0) return NOTHING;
    this.size -= length;
    if (head.length === length) {
      this.drop();
      return head;
    }
    if (head.length > length) return this.cut(head, length);
    const taken = new Uint8Array(length);
    for (let at = 0; at < length; ) {
      const piece = this.pieces[this.first]!;
      const part = piece.length <= length - at ? piece : this.cut(piece, length - at);
      if (part === piece) this.drop();
      taken.set(part, at);
      at += part.length;
    }
    return taken;
  }

  /** Copies all bytes without consuming them. */
  copy(into: Uint8Array): void {
    let at = 0;
    for (let i = this.first; i < this.pieces.length; i++) {
      into.set(this.pieces[i]!, at);
      at += this.pieces[i]!.length;
    }
  }

  clear(): void {
    this.pieces = [];
    this.first = 0;
    this.size = 0;
  }

  private cut(piece: Uint8Array, length: number): Uint8Array {
    this.pieces[this.first] = piece.subarray(length);
    return piece.subarray(0, length);
  }

  private drop(): void {
    this.pieces[this.first++] = NOTHING;
    if (this.first === this.pieces.length) {
      this.pieces.length = 0;
      this.first = 0;
    } else if (this.first === 1024) {
      this.pieces.splice(0, this.first);
      this.first = 0;
    }
  }
}

const NOTHING = new Uint8Array(0);

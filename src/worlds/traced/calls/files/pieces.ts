import { CallError } from '../../kernel/call-error.ts';
import { ERRNO } from '../../kernel/errno.ts';
import type { Thread } from '../../kernel/kernel.ts';

/** A piece of a program's memory. */
export interface Piece {
  readonly address: number;
  readonly length: number;
}

export const UIO_MAXIOV = 1024;

/** Reads an array of `struct iovec`, or fails the call if it is not valid. */
export function pieces(thread: Thread, address: number, count: number): Piece[] {
  if (count < 0 || count > UIO_MAXIOV) throw new CallError(ERRNO.EINVAL);
  const vector = thread.copy(address, 16 * count);
  return Array.from({ length: count }, (_, i) => {
    const length = Number(vector.readBigInt64LE(16 * i + 8));
    if (length < 0) throw new CallError(ERRNO.EINVAL);
    return { address: Number(vector.readBigUInt64LE(16 * i)), length };
  });
}

export function roomOf(into: readonly Piece[]): number {
  return into.reduce((sum, { length }) => sum + length, 0);
}

/** The pieces without their first `done` bytes. */
export function after(pieces: readonly Piece[], done: number): Piece[] {
  let skip = done;
  return pieces.flatMap(({ address, length }) => {
    const skipped = Math.min(skip, length);
    skip -= skipped;
    return skipped === length ? [] : [{ address: address + skipped, length: length - skipped }];
  });
}

/** Writes bytes to pieces of memory, one after the other. */
export function scatter(thread: Thread, into: readonly Piece[], bytes: Uint8Array): void {
  let at = 0;
  for (const { address, length } of into) {
    if (at >= bytes.length) break;
    thread.put(address, at === 0 && length >= bytes.length ? bytes : bytes.subarray(at, at + length));
    at += length;
  }
}

/** A copy of what stands in pieces of memory, from the byte `from` on, up to the first that the program doesn't have. */
export function gather(thread: Thread, pieces: readonly Piece[], from = 0): Buffer {
  const MOST = 1 << 20;
  const parts: Buffer[] = [];
  let skip = from;
  let size = 0;
  for (const { address, length } of pieces) {
    const skipped = Math.min(skip, length);
    skip -= skipped;
    const wanted = Math.min(length - skipped, MOST - size);
    if (wanted === 0) continue;
    const bytes = Buffer.from(thread.read(address + skipped, wanted));
    parts.push(bytes);
    if (bytes.length < wanted) break;
    size += wanted;
  }
  return parts.length === 1 ? parts[0]! : Buffer.concat(parts);
}

/** The arguments of `read`, `write` and their kin. */
export function inOnePiece(thread: Thread): Piece[] {
  return [{ address: thread.argument(1), length: thread.argument(2) }];
}

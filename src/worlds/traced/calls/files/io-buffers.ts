import { CallError } from '../../kernel/call-error.ts';
import { ERRNO } from '../../kernel/errno.ts';
import type { Thread } from '../../kernel/kernel.ts';

/** A buffer in a program's memory, as in a `struct iovec`. */
export interface IoBuffer {
  readonly address: number;
  readonly length: number;
}

export const UIO_MAXIOV = 1024;

/** Reads an array of `struct iovec`, or fails the call if it is not valid. */
export function readIovecs(thread: Thread, address: number, count: number): IoBuffer[] {
  if (count < 0 || count > UIO_MAXIOV) throw new CallError(ERRNO.EINVAL);
  const vector = thread.copy(address, 16 * count);
  return Array.from({ length: count }, (_, i) => {
    const length = Number(vector.readBigInt64LE(16 * i + 8));
    if (length < 0) throw new CallError(ERRNO.EINVAL);
    return { address: Number(vector.readBigUInt64LE(16 * i)), length };
  });
}

/** The total length of the buffers. */
export function totalLength(into: readonly IoBuffer[]): number {
  return into.reduce((sum, { length }) => sum + length, 0);
}

/** The buffers without their first `done` bytes. */
export function after(buffers: readonly IoBuffer[], done: number): IoBuffer[] {
  let skip = done;
  return buffers.flatMap(({ address, length }) => {
    const skipped = Math.min(skip, length);
    skip -= skipped;
    return skipped === length ? [] : [{ address: address + skipped, length: length - skipped }];
  });
}

/** Writes bytes to the buffers, in order. */
export function scatter(thread: Thread, into: readonly IoBuffer[], bytes: Uint8Array): void {
  let at = 0;
  for (const { address, length } of into) {
    if (at >= bytes.length) break;
    thread.put(address, at === 0 && length >= bytes.length ? bytes : bytes.subarray(at, at + length));
    at += length;
  }
}

/** Copies up to 1 MiB from the buffers, starting at byte `from`. Stops at the first unmapped address. */
export function gather(thread: Thread, buffers: readonly IoBuffer[], from = 0): Buffer {
  const MAX_BYTES = 1 << 20;
  const parts: Buffer[] = [];
  let skip = from;
  let size = 0;
  for (const { address, length } of buffers) {
    const skipped = Math.min(skip, length);
    skip -= skipped;
    const chunkLength = Math.min(length - skipped, MAX_BYTES - size);
    if (chunkLength === 0) continue;
    const bytes = Buffer.from(thread.read(address + skipped, chunkLength));
    parts.push(bytes);
    if (bytes.length < chunkLength) break;
    size += chunkLength;
  }
  return parts.length === 1 ? parts[0]! : Buffer.concat(parts);
}

/** The single buffer of a call such as `read` or `write`. */
export function singleBuffer(thread: Thread): IoBuffer[] {
  return [{ address: thread.argument(1), length: thread.argument(2) }];
}

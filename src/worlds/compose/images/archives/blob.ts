import { closeSync, createReadStream, openSync, readSync } from 'node:fs';
import { pipeline, Readable, type Transform } from 'node:stream';
import zlib from 'node:zlib';

/** A byte range of a file, such as a standalone layer or a layer inside an archive. */
export interface Blob {
  readonly file: string;
  readonly at: number;
  readonly size: number;
}

/** Maximum size of a manifest, index or configuration, matching the limit of registries. */
export const MAX_MANIFEST_BYTES = 4 * 2 ** 20;

/** Maximum unpacked size of an image, as a guard against decompression bombs. */
const MAX_BYTES = 64 * 2 ** 30;

/** Read size in bytes. */
const CHUNK = 2 ** 18;

/** Streams a blob, decompressing it if needed. */
export function openBlob(blob: Blob): AsyncIterable<Buffer> {
  if (blob.size === 0) return Readable.from([]);
  const compression = compressionOf(blob);
  if (compression === 'gzip') return pipeThrough(streamOf(blob), zlib.createGunzip({ chunkSize: CHUNK }));
  return compression === 'zstd' ? pipeThrough(streamOf(blob), zlib.createZstdDecompress()) : streamOf(blob);
}

function streamOf({ file, at, size }: Blob): Readable {
  return createReadStream(file, { start: at, end: at + size - 1, highWaterMark: CHUNK });
}

/** Creates a filter that passes streams through, and throws once their combined size exceeds `maxBytes`. */
export function limitBytes(maxBytes = MAX_BYTES): (parts: AsyncIterable<Buffer>) => AsyncGenerator<Buffer> {
  let bytes = 0;
  return async function* (parts) {
    for await (const part of parts) {
      bytes += part.length;
      if (bytes > maxBytes)
        throw new Error(`it unpacks to more than ${maxBytes / 2 ** 30} GiB, the maximum that Momus supports`);
      yield part;
    }
  };
}

/** Reads a small blob into memory. */
export function readBlob({ file, at, size }: Blob): Buffer {
  if (size > MAX_MANIFEST_BYTES) throw new Error(`a metadata file of ${size} bytes is too large`);
  const bytes = Buffer.alloc(size);
  const descriptor = openSync(file, 'r');
  try {
    readSync(descriptor, bytes, 0, size, at);
  } finally {
    closeSync(descriptor);
  }
  return bytes;
}

/** Detects a blob's compression from its first bytes, since names and media types can be wrong. */
export function compressionOf({ file, at, size }: Blob): 'gzip' | 'zstd' | null {
  if (size < 4) return null;
  const start = readBlob({ file, at, size: 4 });
  if (start.readUInt16BE() === 0x1f8b) return 'gzip';
  // A layer may begin with a skippable frame (RFC 8878, section 3.1).
  const magic = start.readUInt32LE();
  return magic === 0xfd2fb528 || magic >>> 4 === 0x184d2a5 ? 'zstd' : null;
}

/** Pipes a stream through a decoder, so that errors of both reach the reader. */
function pipeThrough(stream: Readable, decoder: Transform): AsyncIterable<Buffer> {
  return pipeline(stream, decoder, () => {});
}

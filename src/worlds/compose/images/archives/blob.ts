import { spawn } from 'node:child_process';
import { closeSync, createReadStream, openSync, readSync } from 'node:fs';
import { pipeline, Readable, type Transform } from 'node:stream';
import zlib from 'node:zlib';
import { UsageError } from '../../../../core/errors/usage-error.ts';
import { isZstdMagic, zstdFrames } from './zstd-frames.ts';

/** Part of a file on disk: a layer by itself, or within an archive. */
export interface Blob {
  readonly file: string;
  readonly at: number;
  readonly size: number;
}

/** Longest manifest, list or configuration, as registries have it. */
export const LARGEST_TEXT = 4 * 2 ** 20;

/** Most that an image may unpack to: a small archive can hold any number of zeros. */
const MAX_BYTES = 64 * 2 ** 30;

/** Bytes that are read at once. */
const CHUNK = 2 ** 18;

/** Reads a blob, decompressed if need be. */
export function openBlob(blob: Blob): AsyncIterable<Buffer> {
  if (blob.size === 0) return Readable.from([]);
  const compression = compressionOf(blob);
  if (compression === 'gzip') return through(streamOf(blob), zlib.createGunzip({ chunkSize: CHUNK }));
  return compression === 'zstd' ? unzstd(blob) : streamOf(blob);
}

function streamOf({ file, at, size }: Blob): Readable {
  return createReadStream(file, { start: at, end: at + size - 1, highWaterMark: CHUNK });
}

/** Creates a filter that lets streams pass until they have more than `most` bytes in all; then they end with an `Error`. */
export function limitBytes(most = MAX_BYTES): (parts: AsyncIterable<Buffer>) => AsyncGenerator<Buffer> {
  let bytes = 0;
  return async function* (parts) {
    for await (const part of parts) {
      bytes += part.length;
      if (bytes > most)
        throw new Error(`it unpacks to more than ${most / 2 ** 30} GiB, the most that Momus takes`);
      yield part;
    }
  };
}

/** All bytes of a small blob. */
export function readBlob({ file, at, size }: Blob): Buffer {
  if (size > LARGEST_TEXT) throw new Error(`a description of ${size} bytes is too long`);
  const bytes = Buffer.alloc(size);
  const descriptor = openSync(file, 'r');
  try {
    readSync(descriptor, bytes, 0, size, at);
  } finally {
    closeSync(descriptor);
  }
  return bytes;
}

/** How a blob is compressed, by its first bytes: names and media types are not always right. */
export function compressionOf({ file, at, size }: Blob): 'gzip' | 'zstd' | null {
  if (size < 4) return null;
  const start = readBlob({ file, at, size: 4 });
  if (start.readUInt16BE() === 0x1f8b) return 'gzip';
  return isZstdMagic(start.readUInt32LE()) ? 'zstd' : null;
}

/** An error of either reaches the reader. */
function through(stream: Readable, decoder: Transform): AsyncIterable<Buffer> {
  return pipeline(stream, decoder, () => {});
}

/** By Node itself since 22.15, else by the program. */
async function* unzstd(blob: Blob): AsyncGenerator<Buffer> {
  const { file, at, size } = blob;
  const { createZstdDecompress } = zlib as { readonly createZstdDecompress?: () => Transform };
  if (createZstdDecompress === undefined) return yield* zstdProgram(streamOf(blob));
  // Node's decoder stops at the end of the first frame.
  for (const [from, to] of zstdFrames(file, at, at + size))
    yield* through(streamOf({ file, at: from, size: to - from }), createZstdDecompress());
}

async function* zstdProgram(stream: Readable): AsyncGenerator<Buffer> {
  const program = spawn('zstd', ['--decompress', '--stdout', '--quiet'], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const ended = new Promise<number | null>((resolve, reject) => {
    program.once('error', (cause) =>
      reject(
        new UsageError(
          'a layer is compressed with zstd: install that (apt-get install zstd), or take Node 22.15 or newer',
          { cause },
        ),
      ),
    );
    program.once('close', resolve);
  });
  ended.catch(() => {});
  // It says itself what is wrong.
  program.stdin.on('error', () => {});
  stream.pipe(program.stdin);
  try {
    yield* program.stdout as AsyncIterable<Buffer>;
    if ((await ended) !== 0) throw new Error('a layer is damaged, as zstd says');
  } finally {
    program.kill();
    stream.destroy();
  }
}

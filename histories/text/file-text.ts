import { open } from 'node:fs/promises';
import { Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGunzip } from 'node:zlib';
import { fileError, HistoryFileError } from '../history-file-error.ts';
import { NOT_UTF8, startsWithNul } from './encoding.ts';

const CHUNK = 1 << 18;
const GZIP_MAGIC = 0x1f8b;

/**
 * Streams a UTF-8 file to `onText`, without its byte order mark. Detects gzip by content. Invalid bytes are an error, since
 * replacing them could make different values equal. `cutShort` is true if the gzip data is truncated, as when its writer was
 * killed; all text before that point has then been delivered. Error messages refer to the file as `name`.
 */
export async function readText(
  path: string,
  onText: (text: string) => void,
  name = path,
): Promise<{ cutShort: boolean }> {
  const decoder = new TextDecoder('utf-8', { fatal: true });
  let isFirst = true;
  let cutShort = false;
  try {
    await readBytes(path, (chunk) => {
      if (isFirst && startsWithNul(chunk)) throw new HistoryFileError(name, undefined, NOT_UTF8);
      isFirst = false;
      onText(decoder.decode(chunk, { stream: true }));
    });
  } catch (error) {
    cutShort = (error as NodeJS.ErrnoException).code === 'Z_BUF_ERROR';
    if (!cutShort) throw explain(error, name);
  }
  try {
    decoder.decode();
  } catch {
    // The writer was killed within a character. The format's decoder handles the truncated line.
    onText('\uFFFD');
  }
  return { cutShort };
}

async function readBytes(path: string, take: (chunk: Buffer) => void): Promise<void> {
  // An async iterator would discard the buffered chunks when truncated gzip data fails.
  const sink = new Writable({
    write(chunk: Buffer, _encoding, done) {
      try {
        take(chunk);
        done();
      } catch (error) {
        done(error as Error);
      }
    },
  });
  const file = await open(path);
  try {
    const { buffer } = await file.read(Buffer.alloc(2), 0, 2, 0);
    const unzip = buffer.readUInt16BE() === GZIP_MAGIC ? [createGunzip({ chunkSize: CHUNK })] : [];
    await pipeline([file.createReadStream({ highWaterMark: CHUNK }), ...unzip, sink]);
  } finally {
    await file.close();
  }
}

function explain(cause: unknown, name: string): HistoryFileError {
  if (cause instanceof HistoryFileError) return cause;
  const { code } = cause as NodeJS.ErrnoException;
  if (code === 'ERR_ENCODING_INVALID_ENCODED_DATA')
    return new HistoryFileError(name, undefined, NOT_UTF8, { cause });
  if (code !== 'Z_DATA_ERROR') return fileError(name, 'read', cause);
  return new HistoryFileError(name, undefined, 'the gzip data is damaged; fetch or unpack the file again', {
    cause,
  });
}

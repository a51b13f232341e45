import { createReadStream, readFileSync, statSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGunzip } from 'node:zlib';
import { fileError, HistoryFileError } from '../history-file-error.ts';
import { Decoding, NotText } from './encoding.ts';

const CHUNK = 1 << 18;

/**
 * Streams a text file to `onText` in chunks that never split a character. Detects gzip by content, decodes UTF-8 or UTF-16, and
 * strips a byte order mark. `cutShort` is true if the gzip data is truncated, as when its writer was killed; all text before that
 * point has then been delivered. Error messages refer to the file as `name`.
 */
export async function readText(
  path: string,
  onText: (text: string) => void,
  name = path,
): Promise<{ cutShort: boolean }> {
  try {
    return { cutShort: await decode(path, onText, name) };
  } catch (error) {
    if (error instanceof HistoryFileError) throw error;
    if (error instanceof NotText)
      throw new HistoryFileError(name, await lineOfInvalidText(path), error.message, { cause: error });
    throw fileError(name, 'read', error);
  }
}

async function decode(path: string, onText: (text: string) => void, name = path): Promise<boolean> {
  const decoding = new Decoding();
  const emit = (text: string): void => {
    if (text !== '') onText(text);
  };
  const take = (chunk: Buffer): void => emit(decoding.push(chunk));
  const whole = smallPlainFile(path);
  let cutShort = false;
  if (whole !== undefined) take(whole);
  else cutShort = (await isGzip(path)) ? await unzip(path, take, name) : await read(path, take);
  emit(decoding.end());
  return cutShort;
}

/** Finds the line of an encoding error in a second pass, so that the normal path need not count lines. */
async function lineOfInvalidText(path: string): Promise<number> {
  let line = 1;
  try {
    await decode(path, (text) => {
      for (let at = text.indexOf('\n'); at >= 0; at = text.indexOf('\n', at + 1)) line++;
    });
  } catch (error) {
    if (!(error instanceof NotText)) throw error;
    line += error.lines;
  }
  return line;
}

/** Reads a file synchronously if it is a regular, uncompressed file that fits into one chunk. Setting up a stream would take longer. */
function smallPlainFile(path: string): Buffer | undefined {
  const stats = statSync(path);
  if (!stats.isFile() || stats.size === 0 || stats.size > CHUNK) return undefined;
  const bytes = readFileSync(path);
  return beginsAsGzip(bytes) ? undefined : bytes;
}

function beginsAsGzip(bytes: Buffer): boolean {
  return bytes[0] === 0x1f && bytes[1] === 0x8b;
}

async function isGzip(path: string): Promise<boolean> {
  const file = await open(path);
  try {
    const { buffer, bytesRead } = await file.read(Buffer.alloc(2), 0, 2, 0);
    return beginsAsGzip(buffer.subarray(0, bytesRead));
  } finally {
    await file.close();
  }
}

async function read(path: string, take: (chunk: Buffer) => void): Promise<false> {
  for await (const chunk of createReadStream(path, { highWaterMark: CHUNK })) take(chunk);
  return false;
}

async function unzip(path: string, take: (chunk: Buffer) => void, name: string): Promise<boolean> {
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
  try {
    await pipeline(
      createReadStream(path, { highWaterMark: CHUNK }),
      createGunzip({ chunkSize: CHUNK }),
      sink,
    );
    return false;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'Z_BUF_ERROR') return true;
    if (code !== 'Z_DATA_ERROR') throw error;
    throw new HistoryFileError(name, undefined, 'the gzip data is damaged; fetch or unpack the file again', {
      cause: error,
    });
  }
}

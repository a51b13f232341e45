import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import type { Redis } from 'ioredis';
import type { Chunk, RunLine, WholeRun } from '../chunk.ts';
import { readWhole } from './messages.ts';
import { FORGET_AFTER, PREFIX } from './redis.ts';

/** Largest size of a run, which must fit into a string (bytes). */
const LARGEST = 2 ** 29;

// Failing runs are large, and answers stay in the event log of a queue. So these runs are stored beside it, until they are fetched.

/** Stores a whole run at the server. */
export async function storeWhole(redis: Redis, line: RunLine, whole: WholeRun): Promise<void> {
  await redis.set(keyOf(line), await promisify(gzip)(JSON.stringify(whole)), 'EX', FORGET_AFTER);
}

/** Fetches a stored run of a chunk; undefined when it has expired. Throws a `UsageError` for anything that is no such run. */
export async function fetchWhole(redis: Redis, line: RunLine, chunk: Chunk): Promise<WholeRun | undefined> {
  const bytes = await redis.getBuffer(keyOf(line));
  return bytes === null ? undefined : readWhole(await unpacked(bytes), line, chunk);
}

/** The data in a zipped JSON text; undefined for any other bytes. */
async function unpacked(bytes: Buffer): Promise<unknown> {
  try {
    return JSON.parse((await promisify(gunzip)(bytes, { maxOutputLength: LARGEST })).toString());
  } catch {
    return undefined;
  }
}

/** Deletes a run that the campaign has stored. */
export async function deleteWhole(redis: Redis, line: RunLine): Promise<void> {
  await redis.del(keyOf(line));
}

function keyOf({ cell, seed, trial }: RunLine): string {
  return `${PREFIX}:whole:${cell}:${trial === undefined ? seed : `trial-${trial}`}`;
}

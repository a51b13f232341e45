import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import type { Redis } from 'ioredis';
import type { RunSummary } from '../../../findings/run-summary.ts';
import type { Chunk, WholeRun } from '../../executor/chunk.ts';
import { readWhole, sentWhole } from './messages.ts';
import { PREFIX, RESULT_TTL } from './redis.ts';

/** The maximum uncompressed size of a run, which must fit in a string. */
const MAX_RUN_BYTES = 2 ** 29;

// Failing runs are large, and job results stay in the queue's event log. So failing runs are stored under separate Redis
// keys until the campaign fetches them.

/** Stores a failing run in Redis, as gzipped JSON. */
export async function storeWhole(redis: Redis, line: RunSummary, whole: WholeRun): Promise<void> {
  await redis.set(keyOf(line), await promisify(gzip)(JSON.stringify(sentWhole(whole))), 'EX', RESULT_TTL);
}

/** Fetches a failing run of a chunk. Returns undefined if it has expired, and throws a `UsageError` if it is invalid. */
export async function fetchWhole(
  redis: Redis,
  line: RunSummary,
  chunk: Chunk,
): Promise<WholeRun | undefined> {
  const bytes = await redis.getBuffer(keyOf(line));
  return bytes === null ? undefined : readWhole(await decompress(bytes), line, chunk);
}

/** Parses gzipped JSON. Returns undefined if the bytes are anything else. */
async function decompress(bytes: Buffer): Promise<unknown> {
  try {
    return JSON.parse((await promisify(gunzip)(bytes, { maxOutputLength: MAX_RUN_BYTES })).toString());
  } catch {
    return undefined;
  }
}

/** Deletes a run from Redis once the campaign has fetched it. */
export async function deleteWhole(redis: Redis, line: RunSummary): Promise<void> {
  await redis.del(keyOf(line));
}

/** The trials of a reduction share their seeds, and run at once. */
function keyOf({ testId, seed, trial = 0, fingerprint }: RunSummary): string {
  return `${PREFIX}:whole:${testId}:${seed}:${trial}:${fingerprint}`;
}

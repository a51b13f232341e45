import { counted } from '../../core/text/counts.ts';
import type { RunPool } from '../pool/run-pool.ts';
import type { Chunk, Executor, RunReport } from './chunk.ts';
import { reportsOf } from './run-report.ts';

/** Chunks that wait for each thread while it performs one, so that no thread is ever idle. */
const READY = 1;

/** Performs chunks on the worker threads of a pool. */
export function localExecutor(pool: RunPool): Executor {
  return {
    where: counted(pool.threads, 'core'),
    capacity: () => pool.threads * (1 + READY),
    perform: (chunk) => performChunk(chunk, pool),
    stop: () => pool.stop(),
    close: () => pool.close(),
  };
}

/** Performs a chunk in one thread. */
export async function performChunk(chunk: Chunk, pool: RunPool): Promise<readonly RunReport[]> {
  const { spec, seeds, untilInvalid, skipsSnapshots } = chunk;
  const runs = {
    spec,
    seeds,
    untilInvalid,
    skipsSnapshots,
    store: '',
    keep: 'brought',
    bringsLogs: true,
  } as const;
  return reportsOf(chunk, await pool.runInOneThread(runs));
}

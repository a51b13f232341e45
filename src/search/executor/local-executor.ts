import { counted } from '../../core/text/counts.ts';
import type { RunPool } from '../../run/pool/run-pool.ts';
import type { StoppedRun } from '../../run/pool/run-task.ts';
import { Driver } from '../driver.ts';
import type { Chunk, Executor, RunReport } from './chunk.ts';
import { reportsOf } from './run-report.ts';

/** Extra chunks queued per thread, so that no thread is ever idle. */
const QUEUED_PER_THREAD = 1;

/** Performs chunks on the worker threads of a pool. */
export function localExecutor(pool: RunPool): Executor {
  const driver = new Driver(pool);
  return {
    driver,
    where: counted(pool.threads, 'core'),
    capacity: () => pool.threads * (1 + QUEUED_PER_THREAD),
    perform: (chunk, onStopped) => performChunk(chunk, driver, onStopped),
    longestStall: () => pool.longestStall,
    activeRuns: () => pool.activeRuns,
    finish: () => driver.finishEarly(),
    stop: () => pool.stop(),
    close: () => pool.close(),
  };
}

/** Performs a chunk in one thread, unless its seeds are searches. */
export async function performChunk(
  chunk: Chunk,
  driver: Driver,
  onStopped?: (run: StoppedRun) => void,
): Promise<readonly RunReport[]> {
  const runs = { ...chunk, store: '', keep: 'brought', bringsLogs: true } as const;
  const perform = async () => {
    const results = await driver.run(runs, 'one thread');
    for (const result of results)
      if (result.state === 'stopped' && !result.excessiveCost) onStopped?.(result);
    return reportsOf(chunk, results);
  };
  if (!chunk.measuresCoverage || driver.pool.signal.aborted) return perform();
  const [reports, takeHits] = await driver.pool.hits.measure(perform);
  const code = reports.length > 0 ? takeHits() : undefined;
  return reports.map((report, i) => (i === 0 && code ? { ...report, code } : report));
}

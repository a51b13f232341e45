import { UsageError } from '../../core/errors/usage-error.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { isSimulated } from '../../core/world/world.ts';
import { REAL_GRACE, RunPool } from '../../run/pool/run-pool.ts';
import { undoOwn } from '../../worlds/local/undo.ts';
import { becomeRoot } from '../terminal/need-root.ts';
import { readCount } from './read-count.ts';

/** Maximum number of worker threads. Each has its own V8 isolate and heap. */
const MAX_THREADS = 1_000;

/** Creates a pool for simulated runs, with `--threads` threads or else one per core. */
export function poolOf(threads: string | undefined, usesOwnWorkers = false): RunPool {
  return new RunPool({ ...threadsOption(threads), usesOwnWorkers });
}

/**
 * Creates a pool for runs that resume this thread's snapshots. It defaults to one thread, since a single worker process
 * holds the snapshots.
 */
export function snapshotPoolOf(threads: string | undefined): RunPool {
  return new RunPool({ threads: 1, ...threadsOption(threads), usesOwnWorkers: true });
}

/**
 * Creates a pool for runs of these specs. Real-time runs interfere with each other, so by default they run one at a
 * time. Their changes to the machine are undone when this process exits.
 */
export function poolFor(specs: readonly Pick<TestSpec, 'world'>[], threads: string | undefined): RunPool {
  if (specs.every(({ world }) => isSimulated(world))) return poolOf(threads);
  const obstacle = specs.some(({ world }) => world === 'linux') ? becomeRoot() : undefined;
  if (obstacle !== undefined) throw new UsageError(`the linux world: ${obstacle}`);
  return realPool({ threads: 1, ...threadsOption(threads) });
}

/** Creates a pool for a queue worker, whose runs may be in virtual or real time. */
export function poolForAny(threads: string | undefined): RunPool {
  return realPool(threadsOption(threads));
}

function realPool(options: { readonly threads?: number }): RunPool {
  process.off('exit', undoOwn).once('exit', undoOwn);
  return new RunPool({ grace: REAL_GRACE, ...options });
}

function threadsOption(threads: string | undefined): { readonly threads?: number } {
  return threads === undefined ? {} : { threads: readCount(threads, '--threads', MAX_THREADS) };
}

import { activeMeasurement } from '../../core/code-coverage/measurement.ts';
import { InvariantError, recordFailure } from '../../core/faults/invariant.ts';
import { removeRunFolder } from '../../worlds/traced/run-folder.ts';
import { SnapshotCache } from './cache.ts';
import type { Channel } from './channel.ts';
import { recordFallback } from './fallbacks.ts';
import { exitNow } from './fork.ts';
import type { SnapshotRecord } from './snapshot-record.ts';

/** After this many failed runs, a worker process stops using snapshots. */
const MAX_FAILURES = 2;

const FROM_SNAPSHOT =
  'The run continued from a snapshot, so its seed alone may not reproduce this. MOMUS_SNAPSHOTS=off disables snapshots.';

/** A run that may take snapshots. */
export interface TakingRun {
  /** The snapshots that its current job has taken. */
  readonly taken: readonly SnapshotRecord[];
  /** Whether it has taken a snapshot or is a copy. */
  readonly isFromSnapshot: boolean;
  /** The directory that it has left in place for its snapshots. */
  readonly keptFolder: string | undefined;
}

/** Adapts one kind of test to `withCache`. `Job` and `Result` must be plain data. */
export interface CacheUser<S extends SnapshotRecord, Job, Result> {
  readonly key: string;
  fits(snapshot: S): boolean;
  /** The job for a run from this snapshot, or from time zero. */
  jobFrom(snapshot: S | undefined, freeSlots: SnapshotCache['freeSlots']): Job;
  /** Starts a run at time zero. In a copy, `result` resolves to the result of the copy's job. */
  start(job: Job, channel: Channel): { readonly run: TakingRun; readonly result: Promise<Result> };
}

/** A completed run, or a run that threw before it took any snapshot. */
type End<Result> =
  { readonly result: Result; readonly taken: readonly SnapshotRecord[] } | { readonly error: unknown };

/** Thrown when a copy hits one of the limitations listed in README.md. This is expected, and is not reported as a fallback. */
class AbandonedCopy extends Error {}

let cache: SnapshotCache | undefined;
let measuredIn: string | undefined;
let failures = 0;

/** Performs a run from the latest snapshot that fits, and keeps the snapshots that it takes. Returns null if it must run without snapshots. */
export async function withCache<S extends SnapshotRecord, Job, Result>(
  user: CacheUser<S, Job, Result>,
): Promise<Result | null> {
  if (failures >= MAX_FAILURES) return null;
  const end = await perform(user).catch((error) => {
    failures++;
    cache?.close();
    cache = undefined;
    if (error instanceof InvariantError) throw error;
    // Fall back to a run without snapshots. If the test itself caused the error, that run reports it.
    if (!(error instanceof AbandonedCopy)) recordFallback((error as Error).message);
    return null;
  });
  if (end === null) return null;
  if ('error' in end) throw end.error;
  cache!.add(end.taken);
  return end.result;
}

/** Drops all snapshots of this worker process. */
export function dropSnapshots(): void {
  cache?.clear();
}

async function perform<S extends SnapshotRecord, Job, Result>(
  user: CacheUser<S, Job, Result>,
): Promise<End<Result>> {
  cache ??= new SnapshotCache();
  // The processes of a snapshot have the breakpoints of one measurement.
  if (measuredIn !== activeMeasurement()?.directory) cache.clear();
  measuredIn = activeMeasurement()?.directory;
  for (;;) {
    const snapshot = cache.find(user.key, user.fits);
    const job = user.jobFrom(snapshot, cache.freeSlots.bind(cache));
    if (snapshot === undefined) {
      const { run, result } = user.start(job, cache.channel);
      return finish(cache, run, result);
    }
    const report = cache.perform(snapshot, job);
    if (report === 'done') return cache.channel.take();
    if (report === 'broken') {
      const text = `${cache.channel.take<string>()}\n${FROM_SNAPSHOT}`;
      recordFailure(text);
      throw new InvariantError(text);
    }
    if (report === 'abandoned') throw new AbandonedCopy();
    if (report === 'failed') throw new Error(cache.channel.take<string>());
    if (report === 'died') throw new Error(`the process that continued from it died with ${cache.lastDeath}`);
    if (report !== 'unusable') throw new Error(`the process that continued from it ${report}`);
    cache.remove(snapshot);
  }
}

/** Awaits a run of this process. Every copy of its snapshots also ends in this function, and exits there. */
async function finish<Result>(
  cache: SnapshotCache,
  run: TakingRun,
  result: Promise<Result>,
): Promise<End<Result>> {
  const { channel } = cache;
  try {
    const end = { result: await result, taken: run.taken };
    if (!channel.isInFork) return end;
    channel.put(end);
    channel.report('done');
    return exitNow(0);
  } catch (error) {
    if (channel.isInFork) channel.fail(error);
    if (!run.isFromSnapshot) return { error };
    cache.add(run.taken);
    if (run.taken.length === 0 && run.keptFolder !== undefined) removeRunFolder(run.keptFolder);
    throw error;
  }
}

import type { Op } from '../../../histories/op.ts';
import type { EventListener } from '../../core/controller/interpreter.ts';
import type { SystemTest } from '../../core/spec/resolve.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import type { Happening, HappeningListener } from '../../core/world/happening.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import type { SnapshotUse, SpecResult } from '../../worlds/hosts/worker-process/protocol.ts';
import { removeRunFolder } from '../../worlds/traced/run-folder.ts';
import type { Resumable } from '../perform/resumable.ts';
import { SnapshotCache } from './cache.ts';
import { exitNow } from './fork.ts';
import { type Job, ResumableRun } from './resumable-run.ts';
import { agreedCalls, firstBranchOf, type Prefix, type Snapshot } from './snapshot.ts';

/** The snapshots that one run takes after its boot, at equal distances. */
const STEPS = 4;

/** After this many failed runs, a worker process stops using snapshots. */
const MAX_FAILURES = 2;

interface RunListeners {
  readonly onEvent?: EventListener | undefined;
  readonly onHappening?: HappeningListener | undefined;
}

export interface CachedTask {
  readonly spec: TestSpec;
  readonly use: SnapshotUse;
  /** They are called when the run is over, so that they receive nothing from a run that has to be repeated. */
  readonly listeners: RunListeners;
  resolve(spec: TestSpec): SystemTest;
  /** Performs the spec from time zero. */
  perform(resumable: Resumable, listeners: RunListeners): Promise<SpecResult>;
}

/** A completed run. Plain data. */
interface CachedRun {
  readonly result: SpecResult;
  readonly events: readonly Op[];
  readonly happenings: readonly Happening[];
  readonly prefix: Prefix;
  readonly taken: readonly Snapshot[];
}

/** A run that has thrown before it took any snapshot. */
interface FailedRun {
  readonly error: unknown;
}

let cache: SnapshotCache | undefined;
let previous: Prefix | undefined;
let failures = 0;

/** Performs a spec from the latest snapshot that fits, and leaves snapshots for similar specs. Returns null if it must run without snapshots. */
export async function performCached(task: CachedTask): Promise<SpecResult | null> {
  if (failures >= MAX_FAILURES) return null;
  const run = await performWithCache(task).catch(() => {
    // If the error belongs to the test, the run without snapshots reports it.
    failures++;
    cache?.close();
    cache = undefined;
    return null;
  });
  if (run === null) return null;
  if ('error' in run) throw run.error;
  cache!.add(run.taken);
  previous = run.prefix;
  for (const event of run.events) task.listeners.onEvent?.(event);
  for (const happening of run.happenings) task.listeners.onHappening?.(happening);
  return run.result;
}

async function performWithCache(task: CachedTask): Promise<CachedRun | FailedRun> {
  const { spec, use } = task;
  const resolved = task.resolve(spec);
  cache ??= new SnapshotCache();
  for (;;) {
    const snapshot = typeof use === 'object' ? undefined : cache.find(resolved);
    const from = snapshot?.time ?? 0;
    const moments = !logsPlan(task) ? [] : typeof use === 'object' ? use.at : momentsFor(resolved, from);
    const job = { spec, moments, slots: cache.freeSlots(moments.length + (snapshot ? 0 : 1)) };
    if (snapshot === undefined) return performFromZero(cache, job, task);
    const report = cache.perform(snapshot, job);
    if (report === 'done') return cache.channel.take<CachedRun>();
    if (report === 'failed') throw new Error('the copy of a snapshot has failed');
    cache.remove(snapshot);
  }
}

/** The plan of a steered run also reacts to coverage, which a log of its calls cannot replay. */
function logsPlan({ use, spec }: CachedTask): boolean {
  return use !== 'boot' && (spec.steering === undefined || spec.script !== undefined);
}

/**
 * The moments at which snapshots are likely to pay. The runs of a search are variations of one run, so the part that this one shares with
 * its predecessor, or that precedes its branch point, is probably shared with the next ones too.
 */
function momentsFor(resolved: SystemTest, from: Nanos): Nanos[] {
  const branch = firstBranchOf(resolved.spec);
  const end = Number.isFinite(branch)
    ? branch
    : previous?.calls[agreedCalls(resolved, previous)]?.context.time;
  if (end === undefined || end <= from) return [];
  return Array.from({ length: STEPS }, (_, i) => end - Math.round(((end - from) * (STEPS - 1 - i)) / STEPS));
}

/** Starts a run in this process. Every copy of its snapshots also ends in this function, and exits there. */
async function performFromZero(
  cache: SnapshotCache,
  job: Job,
  task: CachedTask,
): Promise<CachedRun | FailedRun> {
  const { channel } = cache;
  const run = new ResumableRun(job, { channel, logsPlan: logsPlan(task), resolve: task.resolve });
  const happenings: Happening[] = [];
  try {
    const result = await task.perform(run, {
      onEvent: (event) => void run.events.push(event),
      onHappening: task.listeners.onHappening && ((happening) => void happenings.push(happening)),
    });
    const { events, prefix, taken, isFromSnapshot } = run;
    const completed = { result: { ...result, isFromSnapshot }, events, prefix, taken };
    if (!channel.isInFork) return { ...completed, happenings };
    channel.put({ ...completed, happenings: [] } satisfies CachedRun);
    channel.report('done');
    return exitNow(0);
  } catch (error) {
    if (channel.isInFork) exitNow(1);
    if (!run.isFromSnapshot) return { error };
    cache.add(run.taken);
    if (run.taken.length === 0 && run.keptFolder !== undefined) removeRunFolder(run.keptFolder);
    throw error;
  }
}

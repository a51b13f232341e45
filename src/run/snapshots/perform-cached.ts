import type { Op } from '../../../histories/op.ts';
import type { EventListener } from '../../core/controller/interpreter.ts';
import type { SystemTest } from '../../core/spec/resolve.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import type { Happening, HappeningListener } from '../../core/world/happening.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import type { SnapshotUse, SpecResult } from '../../worlds/hosts/worker-process/protocol.ts';
import type { Resumable } from '../perform/resumable.ts';
import { startsSlowly } from './boot.ts';
import type { Channel } from './channel.ts';
import { type Job, ResumableRun } from './resumable-run.ts';
import {
  agreedCalls,
  branchPointOf,
  canResume,
  firstBranchOf,
  type Prefix,
  type Snapshot,
  worldKeyOf,
} from './snapshot.ts';
import { withCache } from './with-cache.ts';

/** The number of evenly spaced snapshots that a run takes after its boot. */
const SNAPSHOTS_PER_RUN = 4;

/** Maximum number of recent branch points that a worker process remembers. */
const MAX_BRANCH_POINTS = 64;

interface RunListeners {
  readonly onEvent?: EventListener | undefined;
  readonly onHappening?: HappeningListener | undefined;
}

export interface CachedTask extends Pick<Job, 'spec' | 'variation' | 'maxTime' | 'costLimit'> {
  readonly use: SnapshotUse;
  /** The listeners are called only after the run ends, so that they receive nothing from an attempt that has to be repeated. */
  readonly listeners: RunListeners;
  resolve(spec: TestSpec): SystemTest;
  /** Performs the spec from time zero. */
  perform(resumable: Resumable, own: RunListeners & Pick<Job, 'maxTime' | 'costLimit'>): Promise<SpecResult>;
}

/** A completed run. Plain data. */
interface CachedRun {
  readonly result: SpecResult;
  readonly events: readonly Op[];
  readonly happenings: readonly Happening[];
  readonly prefix: Prefix;
}

let previousPrefix: Prefix | undefined;
let recentBranchPoints: readonly string[] = [];

/** Performs a spec from the latest snapshot that fits, and leaves snapshots for similar specs. Returns null if it must run without snapshots. */
export async function performCached(task: CachedTask): Promise<SpecResult | null> {
  const { spec, use, variation, maxTime, costLimit } = task;
  const resolved = task.resolve(spec);
  const revisited = use === 'branch' ? revisitedMoments(spec) : [];
  // An exploration's branch takes a boot snapshot only if the boot is slow, because most branch points are used only once.
  const takesBoot = use !== 'branch' || startsSlowly(resolved);
  const run = await withCache<Snapshot, Job, CachedRun>({
    key: worldKeyOf(resolved),
    fits: (snapshot) =>
      typeof use !== 'object' && (use !== 'boot' || snapshot.start === null) && canResume(resolved, snapshot),
    jobFrom(snapshot, freeSlots) {
      const from = snapshot?.time ?? 0;
      const candidates = !logsPlan(task)
        ? revisited
        : typeof use === 'object'
          ? use.at
          : momentsFor(resolved, from);
      const moments = candidates.filter((moment) => moment >= from);
      const slots = freeSlots(moments.length + (snapshot || !takesBoot ? 0 : 1));
      return { spec, variation, maxTime, costLimit, moments, slots };
    },
    start: (job, channel) => start(task, job, channel, takesBoot),
  });
  if (run === null) return null;
  previousPrefix = run.prefix;
  for (const event of run.events) task.listeners.onEvent?.(event);
  for (const happening of run.happenings) task.listeners.onHappening?.(happening);
  return run.result;
}

/** The moment just before the last branch point of a spec, if a recent run has branched there too. */
function revisitedMoments(spec: TestSpec): Nanos[] {
  const point = branchPointOf(spec);
  if (recentBranchPoints.includes(point)) return [spec.steering!.branches.at(-1)!.at - 1];
  recentBranchPoints = [...recentBranchPoints, point].slice(-MAX_BRANCH_POINTS);
  return [];
}

/** Whether to log the plan's calls. A steered plan is not logged, because it also reacts to coverage, which the log cannot replay. */
function logsPlan({ use, spec }: CachedTask): boolean {
  return use !== 'boot' && use !== 'branch' && (spec.steering === undefined || spec.script !== undefined);
}

/**
 * Chooses evenly spaced snapshot times. The runs of a search are variations of one run, so later runs probably share the
 * part before this run's branch point, or else the part that it has in common with the previous run.
 */
function momentsFor(resolved: SystemTest, from: Nanos): Nanos[] {
  const branch = firstBranchOf(resolved.spec);
  const end = Number.isFinite(branch)
    ? branch
    : previousPrefix?.calls[agreedCalls(resolved, previousPrefix)]?.context.time;
  if (end === undefined || end <= from) return [];
  return Array.from(
    { length: SNAPSHOTS_PER_RUN },
    (_, i) => end - Math.round(((end - from) * (SNAPSHOTS_PER_RUN - 1 - i)) / SNAPSHOTS_PER_RUN),
  );
}

function start(task: CachedTask, job: Job, channel: Channel, takesBoot: boolean) {
  const run = new ResumableRun(job, { channel, takesBoot, logsPlan: logsPlan(task), resolve: task.resolve });
  const happenings: Happening[] = [];
  const performed = task.perform(run, {
    maxTime: job.maxTime,
    costLimit: job.costLimit,
    onEvent: (event) => void run.events.push(event),
    onHappening:
      task.listeners.onHappening && ((happening) => void (channel.isInFork || happenings.push(happening))),
  });
  const result = performed.then((result): CachedRun => {
    const { events, prefix, isFromSnapshot } = run;
    return {
      result: { ...result, isFromSnapshot },
      events,
      prefix,
      happenings: channel.isInFork ? [] : happenings,
    };
  });
  return { run, result };
}

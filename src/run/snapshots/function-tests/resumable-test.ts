import { outside } from '../../../core/determinism/thread-state.ts';
import { invariant } from '../../../core/faults/invariant.ts';
import type { TestTask } from '../../../core/function-test/run/task.ts';
import type { TestRun } from '../../../core/function-test/run/test-run.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { Simulation } from '../../../worlds/sim/simulation.ts';
import { SLOTS } from '../cache.ts';
import type { Channel } from '../channel.ts';
import { takeSnapshot } from '../holder.ts';
import { delayOptimizer } from '../optimizer.ts';
import type { SnapshotRecord } from '../snapshot-record.ts';
import { dropSnapshots, type TakingRun, withCache } from '../with-cache.ts';
import { type BufferedRun, performBuffered } from './buffered-run.ts';
import { isUnique, keyOf, type Position, pastOf } from './position.ts';
import { isSnapshotWorthwhile, momentsOf, type Profile, Profiler } from './profile.ts';

const MAX_SNAPSHOTS_PER_RUN = 2;

/** A trial of interleavings may take a snapshot before the test's first operation, before its own, and where the trials diverge. */
const SNAPSHOTS_PER_TRIAL = 3;

interface TestSnapshot extends SnapshotRecord, Position {
  /** The result of `pastOf` for the run that took the snapshot. */
  readonly past: string;
  /** That run's CPU time up to the snapshot, in ms. */
  readonly cost: number;
}

interface Job {
  readonly task: TestTask;
  readonly moments: readonly Nanos[];
  readonly slots: readonly number[];
  readonly previous: Profile;
}

/** A completed run. Plain data. */
export interface CachedTest extends BufferedRun {
  readonly profile: Profile;
}

/**
 * A copy has only the code that V8 had compiled at the snapshot, so a snapshot from a warmer worker gives faster copies. This
 * is the CPU time that each copy is expected to save, in ms.
 */
const SAVING_PER_COPY = 50;

/** Snapshots are dropped after this many runs, if as many further runs would repay a new start. The number then doubles. */
let nextRenewal = 16;
let runs = 0;

/** Performs a function test from the latest snapshot that fits. Returns null if it must run without snapshots. */
export function performResumable(task: TestTask, previous: Profile): Promise<CachedTest | null> {
  // The trials of interleavings have a snapshot for each operation, and would have to take all of them again.
  if (task.interleaving === undefined && ++runs === nextRenewal) {
    nextRenewal *= 2;
    if (runs * SAVING_PER_COPY >= previous.cost) dropSnapshots();
  }
  return withCache<TestSnapshot, Job, CachedTest>({
    key: keyOf(task),
    fits: (snapshot) =>
      isSnapshotWorthwhile(comparedRun(task, previous), snapshot.cost) &&
      pastOf(task, snapshot) === snapshot.past,
    jobFrom(snapshot, freeSlots) {
      const moments = momentsOf(task, previous).filter((at) => at >= (snapshot?.time ?? 0));
      const ofTrial = snapshot?.trial.isSuspended ? 0 : SNAPSHOTS_PER_TRIAL - Number(moments.length === 0);
      const count = task.interleaving ? ofTrial : Math.min(MAX_SNAPSHOTS_PER_RUN, moments.length + 1);
      return { task, moments, previous, slots: freeSlots(count, task.interleaving && SLOTS) };
    },
    start(job, channel) {
      const run = new ResumableTest(job, channel);
      return { run, result: run.perform() };
    },
  });
}

/** The run of which a snapshot must skip a good part. A trial of interleavings does little after its snapshot, whatever the whole test does. */
function comparedRun({ interleaving }: TestTask, previous: Profile): Pick<Profile, 'cost'> {
  return interleaving === undefined ? previous : { cost: 0 };
}

/** A run of a function test that takes snapshots. In each copy of a snapshot, this object continues with a different job. */
class ResumableTest extends Profiler implements TakingRun {
  taken: TestSnapshot[] = [];
  isFromSnapshot = false;
  private readonly channel: Channel;
  private job: Job;

  constructor(job: Job, channel: Channel) {
    super();
    this.job = job;
    this.channel = channel;
  }

  get keptFolder(): string | undefined {
    return this.traced?.keepsFolder ? this.traced.folder : undefined;
  }

  async perform(): Promise<CachedTest> {
    let profile!: Profile;
    const run = await performBuffered(this.job.task, this, (history) => {
      profile = this.profileOf(history);
    });
    return { ...run, profile };
  }

  override attach(run: TestRun, sim: Simulation): void {
    super.attach(run, sim);
    // Take a snapshot right at `faults(...)`. The last program often loads its modules at this time, and an earlier snapshot
    // would miss that work.
    run.beforeFaults = () => {
      if (sim.now > this.job.previous.setupEnd) sim.halts.add(sim.now, () => outside(() => this.snapshot()));
    };
    run.beforeTrial = () => sim.halts.add(sim.now, () => outside(() => this.snapshot()));
    run.beforeOperation = () => {
      // This snapshot serves only the first trial of each later operation, so it must save much.
      const gained = outside(() => this.cost) - this.skipped;
      const isWorthwhile = isSnapshotWorthwhile({ cost: Number.POSITIVE_INFINITY }, gained);
      if (isWorthwhile && sim.now > this.job.previous.setupEnd)
        sim.halts.add(sim.now, () => outside(() => this.snapshot()));
    };
    this.scheduleSnapshots();
  }

  override onUnsupported(): void {
    super.onUnsupported();
    this.run.beforeFaults = this.run.beforeTrial = this.run.beforeOperation = undefined;
    this.sim.halts.clear();
  }

  private scheduleSnapshots(): void {
    const { sim } = this;
    sim.halts.clear();
    for (const at of this.job.moments) sim.halts.add(at, () => outside(() => this.snapshot()));
  }

  private snapshot(): void {
    const { run, sim, cost } = this;
    const { task, slots, previous } = this.job;
    // Apply due branch points first. The simulator runs a halt before an earlier branch point if no event lies between them.
    while (sim.branches.next <= sim.now) sim.branches.reach(sim);
    const slot = slots[this.taken.length];
    const position = {
      time: sim.now + 1,
      hasBegunFaults: run.hasBegunFaults,
      crash: run.crashRun?.progress,
      trial: { ...run.trialProgress },
    };
    if (
      slot === undefined ||
      isUnique(task, position) ||
      // The snapshot of an operation serves dozens of trials, so even a small gain pays.
      !isSnapshotWorthwhile(
        comparedRun(task, previous),
        cost,
        position.trial.isSuspended ? cost : cost - this.skipped,
      )
    )
      return;
    const isBase = !this.isFromSnapshot;
    takeSnapshot<Job>(this.channel, slot, this.traced, {
      onBegin: () => {
        this.isFromSnapshot = true;
      },
      onTaken: (place) =>
        this.taken.push({
          ...place,
          ...position,
          isBase,
          cost,
          key: keyOf(task),
          past: pastOf(task, position),
        }),
      onCopy: (job) => this.resume(job),
    });
    this.resumeAt(cost);
  }

  private resume(job: Job): void {
    const { sim } = this;
    const branches = this.run.random.branch!;
    invariant(keyOf(job.task) === keyOf(this.job.task), 'a snapshot continues with the same function test');
    this.job = job;
    this.taken = [];
    this.run.continueAs(job.task);
    if (job.task.interleaving !== undefined) delayOptimizer();
    sim.branches.clear();
    for (const { at } of branches.remaining) sim.branches.add(at, () => branches.reach());
    this.scheduleSnapshots();
  }
}

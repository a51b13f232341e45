import type { Op } from '../../../../histories/op.ts';
import { outside } from '../../../core/determinism/thread-state.ts';
import { invariant } from '../../../core/faults/invariant.ts';
import type { TestTask } from '../../../core/function-test/run/task.ts';
import type { TestRun } from '../../../core/function-test/run/test-run.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import { type Branch, BranchPoints, RandomStream } from '../../../core/world/random.ts';
import { runInVirtualTime } from '../../../worlds/hosts/virtual-time/run-in-virtual-time.ts';
import type { ResultOf, RunTestRequest } from '../../../worlds/hosts/worker-process/protocol.ts';
import type { Simulation } from '../../../worlds/sim/simulation.ts';
import type { Channel } from '../channel.ts';
import type { Held } from '../held.ts';
import { takeSnapshot } from '../holder.ts';
import { dropSnapshots, type TakingRun, withCache } from '../with-cache.ts';
import { isUnique, keyOf, type Position, pastOf } from './position.ts';
import { momentsOf, type Profile, Profiler, pays } from './profile.ts';

/** The most snapshots that one run takes. */
const MAX_TAKEN = 2;

interface TestSnapshot extends Held, Position {
  /** The `pastOf` its run. */
  readonly past: string;
  /** The CPU time of its run so far, in ms. */
  readonly cost: number;
}

interface Job {
  readonly task: TestTask;
  readonly moments: readonly Nanos[];
  readonly slots: readonly number[];
  readonly previous: Profile;
}

/** A completed run. Plain data. */
export interface CachedTest {
  readonly result: ResultOf<RunTestRequest>;
  readonly events: readonly Op[];
  readonly profile: Profile;
}

/**
 * A copy has only the compiled code of its snapshot, and a start that was slow in a new worker may be fast in a warm one. So snapshots
 * are dropped after this many runs, and again whenever that number has doubled.
 */
let renewal = 16;
let runs = 0;

/** Performs a function test from the latest snapshot that fits. Returns null if it must run without snapshots. */
export function performResumable(task: TestTask, previous: Profile): Promise<CachedTest | null> {
  if (++runs === renewal) {
    renewal *= 2;
    dropSnapshots();
  }
  return withCache<TestSnapshot, Job, CachedTest>({
    key: keyOf(task),
    fits: (snapshot) => pays(previous, snapshot.cost) && pastOf(task, snapshot) === snapshot.past,
    jobFrom(snapshot, freeSlots) {
      const moments = momentsOf(task, previous).filter((at) => at >= (snapshot?.time ?? 0));
      return { task, moments, previous, slots: freeSlots(Math.min(MAX_TAKEN, moments.length + 1)) };
    },
    start(job, channel) {
      const run = new ResumableTest(job, channel);
      return { run, result: run.perform() };
    },
  });
}

/** Branch points that keep all their streams, because a copy may add further points. */
class OpenBranchPoints extends BranchPoints {
  get remaining(): readonly Branch[] {
    return this.moments.slice(this.reached);
  }

  override onReached(listener: () => void): void {
    this.listeners.push(listener);
  }
}

/** A run of a function test that leaves snapshots behind. In each copy of a snapshot, this object continues with another job. */
class ResumableTest extends Profiler implements TakingRun {
  readonly random: RandomStream;
  taken: TestSnapshot[] = [];
  isFromSnapshot = false;
  private readonly branches: OpenBranchPoints;
  private readonly channel: Channel;
  private job: Job;

  constructor(job: Job, channel: Channel) {
    super();
    const { seed, branch, steering } = job.task;
    this.job = job;
    this.channel = channel;
    this.branches = new OpenBranchPoints(branch, steering?.branches ?? []);
    this.random = new RandomStream(String(seed), this.branches);
  }

  get keptFolder(): string | undefined {
    return this.traced?.keepsFolder ? this.traced.folder : undefined;
  }

  async perform(): Promise<CachedTest> {
    const events: Op[] = [];
    const whole = await runInVirtualTime({
      ...this.job.task,
      hooks: this,
      onEvent: (event) => void events.push(event),
      onRestart: () => void events.splice(0),
    });
    const { history: _, ...result } = whole;
    return {
      result: { ...result, isFromSnapshot: this.isFromSnapshot },
      events,
      profile: this.profileOf(whole),
    };
  }

  override attach(run: TestRun, sim: Simulation): void {
    super.attach(run, sim);
    // The last program often loads its modules at this very time, so an earlier moment would miss that work.
    run.beforeFaults = () => {
      if (sim.now > this.job.previous.setupEnd) sim.halts.add(sim.now, () => outside(() => this.snapshot()));
    };
    this.scheduleSnapshots();
  }

  override onUnsupported(): void {
    super.onUnsupported();
    this.run.beforeFaults = undefined;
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
    // The simulator makes a halt first, even if a branch point precedes it and no event lies between them.
    while (sim.branches.next <= sim.now) sim.branches.reach(sim);
    const slot = slots[this.taken.length];
    const position = { time: sim.now + 1, hasBegunFaults: run.hasBegunFaults, crash: run.crashRun?.progress };
    if (slot === undefined || isUnique(task, position) || !pays(previous, cost, cost - this.skipped)) return;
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
    const { sim, branches } = this;
    invariant(keyOf(job.task) === keyOf(this.job.task), 'a snapshot continues with the same function test');
    this.job = job;
    this.taken = [];
    this.run.continueAs(job.task);
    sim.branches.clear();
    for (const { at } of branches.remaining) sim.branches.add(at, () => branches.reach());
    this.scheduleSnapshots();
  }
}

import type { Op } from '../../../histories/op.ts';
import type { TestPlan } from '../../core/controller/run-test.ts';
import { coverageStartOf } from '../../core/coverage/coverage.ts';
import { outside } from '../../core/determinism/thread-state.ts';
import { invariant } from '../../core/faults/invariant.ts';
import type { SystemTest } from '../../core/spec/resolve.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import type { Variation } from '../../core/spec/variation.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import { randomOf } from '../../core/world/random.ts';
import { Lan } from '../../worlds/sim/sockets/lan.ts';
import type { TracedRun } from '../../worlds/traced/snapshot/traced-run.ts';
import type { CostLimit } from '../perform/cost-limit.ts';
import { rejectUnsupportedFaults } from '../perform/fault-kinds.ts';
import type { Resumable, RunParts } from '../perform/resumable.ts';
import type { Channel } from './channel.ts';
import { takeSnapshot } from './holder.ts';
import { delayOptimizer } from './optimizer.ts';
import { PlanLog, replayPlan } from './plan-log.ts';
import {
  branchPointOf,
  firstBranchOf,
  type Prefix,
  type Snapshot,
  startKeyOf,
  worldKeyOf,
} from './snapshot.ts';

/** A snapshot must save at least this many simulator events over the previous snapshot, because taking it costs about as much. */
const MIN_EVENTS = 2_500;

/** A run to perform, with the snapshots that it may take. Plain data. */
export interface Job {
  readonly spec: TestSpec;
  /** With a variation or a real time limit, the run can resume only a snapshot of the boot. */
  readonly variation?: Variation | undefined;
  readonly maxTime?: number | undefined;
  readonly costLimit?: CostLimit | undefined;
  /** The virtual times at which to take snapshots, in addition to the boot snapshot. */
  readonly moments: readonly Nanos[];
  /** The unused slots of the channel. */
  readonly slots: readonly number[];
}

export interface ResumableOptions {
  readonly channel: Channel;
  /** Whether snapshots after the boot are wanted, for which the plan's calls must be logged. */
  readonly logsPlan: boolean;
  /** Whether to take a snapshot when the servers are ready. */
  readonly takesBoot: boolean;
  resolve(spec: TestSpec): SystemTest;
}

/** A run of traced servers that takes snapshots. In each copy of a snapshot, this object continues with a different job. */
export class ResumableRun implements Resumable {
  readonly events: Op[] = [];
  /** The snapshots that the current job has taken. */
  taken: Snapshot[] = [];
  /** Whether the traced processes have been replaced by copies. */
  isFromSnapshot = false;
  private readonly options: ResumableOptions;
  private job: Job;
  private traced: TracedRun | undefined;
  private parts!: RunParts;
  private log!: PlanLog;
  private eventsAtSnapshot = 0;

  constructor(job: Job, options: ResumableOptions) {
    this.job = job;
    this.options = options;
  }

  /** The run so far. */
  get prefix(): Prefix {
    const { spec } = this.job;
    const key = worldKeyOf(this.options.resolve(spec));
    return { key, start: startKeyOf(spec), nodes: this.parts.plan.world.nodes, calls: this.log.calls };
  }

  /** The directory that this run has left in place for its snapshots. */
  get keptFolder(): string | undefined {
    return this.traced?.keepsFolder ? this.traced.folder : undefined;
  }

  readonly onTraced = (run: TracedRun): void => {
    this.traced = run;
  };

  attach(parts: RunParts): TestPlan {
    this.parts = parts;
    this.log = new PlanLog(parts.plan, this.options.logsPlan);
    if (this.traced === undefined) return parts.plan;
    const { sim } = this.traced;
    if (this.options.takesBoot) parts.boot.onReady = () => this.snapshot({ start: null, time: sim.now + 1 });
    this.scheduleSnapshots();
    return {
      ...parts.plan,
      generator: (wake) => this.log.generator(wake),
      resumed: () => this.log.current.plan,
    };
  }

  private scheduleSnapshots(): void {
    const { sim } = this.traced!;
    for (const at of this.job.moments.filter((moment) => moment > sim.now))
      sim.halts.add(at, () => {
        // Events at the current time may already have happened, so the snapshot's time is one tick later. The exception is a
        // branch point at this time, which precedes those events.
        const time = sim.now === firstBranchOf(this.job.spec) ? sim.now : sim.now + 1;
        const { spec } = this.job;
        const start = startKeyOf(spec);
        if (this.log.calls.length > 0) this.snapshot({ start, time });
        else if (sim.now < coverageStartOf(spec.steering))
          this.snapshot({ start, time, branchPoint: branchPointOf(spec) });
      });
  }

  private snapshot(moment: Pick<Snapshot, 'start' | 'time' | 'branchPoint'>): void {
    const traced = this.traced!;
    const slot = this.job.slots[this.taken.length];
    const keepsPlan = moment.branchPoint !== undefined;
    if (slot === undefined || (this.parts.boot.passed > 0 && !keepsPlan) || this.parts.monitors.isStopped)
      return;
    if (traced.sim.events - this.eventsAtSnapshot < MIN_EVENTS) return;
    outside(() =>
      takeSnapshot<Job>(this.options.channel, slot, traced, {
        onBegin: () => {
          this.isFromSnapshot = true;
          this.eventsAtSnapshot = traced.sim.events;
        },
        onTaken: (place) => {
          const { prefix } = this;
          const coverageStart = coverageStartOf(this.job.spec.steering);
          const isBase = moment.start === null;
          this.taken.push({
            ...prefix,
            calls: [...prefix.calls],
            coverageStart,
            isBase,
            ...moment,
            ...place,
          });
        },
        onCopy: (job) => {
          delayOptimizer();
          // A copy does not report happenings, so stop listening to packets unless coverage needs them.
          const { connections } = traced.sim.network;
          if (this.parts.cues === undefined && connections instanceof Lan) connections.listener = null;
          const resolved = this.options.resolve(job.spec);
          invariant(worldKeyOf(resolved) === this.prefix.key, 'a snapshot continues with the same world');
          const branch = firstBranchOf(resolved.spec);
          invariant(
            keepsPlan || branch >= moment.time,
            'a snapshot precedes the first branch point',
            moment.time,
            branch,
          );
          this.job = job;
          this.taken = [];
          this.parts.costs.continueAs(job.costLimit);
          if (keepsPlan)
            this.log.current.plan.random.branch!.replace(job.spec.branch, job.spec.steering!.branches);
          else this.resume(job, moment.start === null);
        },
      }),
    );
  }

  /** Switches this run to the plan and seed of another job, whose run must be identical so far. */
  private resume(job: Job, isAtBoot: boolean): void {
    const { parts, log } = this;
    const { sim } = this.traced!;
    const { world } = parts.plan;
    const resolved = this.options.resolve(job.spec);
    const { seed, branch, steering } = resolved.spec;
    parts.cues?.continueAs(steering);
    rejectUnsupportedFaults(resolved, world);
    const random = randomOf(seed, branch, steering?.branches);
    const { monitors, cutoff } = parts;
    if (isAtBoot) monitors.beginAs(resolved, job.variation ?? {});
    const replayed = replayPlan(resolved, random, log.calls, world, parts.cues, monitors.liveness);
    log.current = { ...replayed, plan: { ...replayed.plan, timeLimitAfter: cutoff.timeLimitAfter } };
    monitors.continueAs(resolved, this.events);
    cutoff.continueAs(resolved.spec.timeLimit, job.maxTime);
    world.setClientTimeout?.(resolved.spec.timeout);
    if (replayed.agreed < log.calls.length || monitors.isStopped) throw new Error('the runs differ');
    parts.boot.continueAs(seed, random.branch);
    sim.branches.clear();
    for (const { at } of random.branch?.points ?? []) sim.branches.add(at, () => parts.boot.reach());
    sim.halts.clear();
    this.scheduleSnapshots();
  }
}

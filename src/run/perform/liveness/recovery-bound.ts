import { MAX_OUTAGE } from '../../../../checkers/any-run/final-state.ts';
import { formatTime } from '../../../../checkers/history/describe.ts';
import type { Op } from '../../../../histories/op.ts';
import { isAnswer } from '../../../../histories/rejections.ts';
import type { NodeId } from '../../../core/faults/fault.ts';
import type { Promised } from '../../../core/world/liveness.ts';
import { type Nanos, SECOND } from '../../../core/world/nanos.ts';
import { PROGRAM_OUTPUT } from '../../../core/world/program-lines.ts';
import { toleratesLoss } from '../../../core/world/topology.ts';
import type { Observation } from '../../../core/world/world.ts';
import type { Monitor } from '../monitor.ts';
import { RepeatedLines } from './repeated-lines.ts';
import { Restarts } from './restarts.ts';
import type { RunState } from './run-state.ts';
import { type Reading, WorkMeter } from './work-meter.ts';

/** The longest pause between attempts, until an outage has lasted eight times as long. */
export const MAX_PAUSE: Nanos = 2 * SECOND;

/** A node gets this long to recover from a disk error by itself. */
const RESTART_AFTER: Nanos = 10 * SECOND;

/** The simulator events that a run may spend on waiting out a clock jump of more than `MAX_OUTAGE`. */
const MAX_EXTRA_EVENTS = 100_000;

/** An outage is `undecided` if a clock jump may explain it for longer than Momus can wait. */
export type OutageStatus = 'pending' | 'overdue' | 'undecided';

/** A time without faults during which something has kept failing. */
export interface Outage {
  readonly began: Reading;
  /** When the latest failed attempt began. */
  readonly until: Nanos;
  /** The nodes that fail, if others work. */
  readonly nodes?: readonly NodeId[] | undefined;
}

/** The monitor that waits: for a readiness check, the final reads, further operations, their effects, or a membership change. */
export type Wait = 'readiness' | 'reads' | 'operations' | 'effects' | 'membership';

/** Decides for all monitors how long an outage may last, and tests the faults that may explain it. */
export class RecoveryBound implements Monitor {
  readonly restarts: Restarts;
  readonly lines = new RepeatedLines();
  private readonly state: RunState;
  private readonly meter = new WorkMeter();
  private eventsBeforeExtraWait: number | undefined;

  constructor(state: RunState) {
    this.state = state;
    this.restarts = new Restarts(state);
  }

  /** The guarantee that recovery would confirm. */
  get property(): 'progress' | 'majority-progress' {
    return this.state.excuses.gone.size === 0 ? 'progress' : 'majority-progress';
  }

  get declared(): Promised | undefined {
    return this.state.test.liveness.find(({ property }) => property === this.property);
  }

  /** With nodes that stay down, only a system that claims it must recover. */
  get isRequired(): boolean {
    const { declared, state } = this;
    const { gone } = state.excuses;
    return (
      gone.size === 0 ||
      (declared !== undefined &&
        toleratesLoss(state.test.topology, gone) &&
        gone.size <= (declared.tolerates ?? gone.size))
    );
  }

  /** The excuse of an undecided outage. */
  get clockExcuse(): string {
    return `clocks have been ${formatTime(this.state.excuses.clockSkew)} apart, which is too long to wait`;
  }

  onObservation({ f, node = '', value }: Observation): void {
    if (f === PROGRAM_OUTPUT && this.state.haveFaultsEnded) this.lines.add(node, value as string);
  }

  onEvent(event: Op): void {
    if (event.process !== 'nemesis' && this.state.phase !== 'healed' && this.state.world.health !== undefined)
      this.meter.noteLoad(this.reading(), isAnswer(event));
  }

  reading(): Reading {
    const { world } = this.state;
    return { time: world.now(), work: world.health?.work() ?? 0 };
  }

  /** Judges an outage after each failed attempt. If disk errors may explain it, this begins to restart their nodes. */
  statusOf(outage: Outage, wait: Wait): OutageStatus {
    const { clockSkew } = this.state.excuses;
    if (this.awaitsRestart(outage)) return 'pending';
    const excess = outage.until - Math.max(outage.began.time, this.restarts.endedAt) - this.limitFor(wait);
    if (excess >= clockSkew) return 'overdue';
    return excess < 0 || clockSkew <= MAX_OUTAGE || this.canWaitLonger() ? 'pending' : 'undecided';
  }

  /** The time that replicas get to converge, given that they have differed for `waited`. It is infinite while an excuse is being tested. */
  convergenceLimit(waited: Nanos): Nanos {
    const now = this.reading();
    const status = this.statusOf({ began: { ...now, time: now.time - waited }, until: now.time }, 'reads');
    const limit = this.limitFor('reads');
    return status === 'pending' && waited >= limit ? Number.POSITIVE_INFINITY : limit;
  }

  /** If the servers are too busy to wait for, returns their work as a multiple of their work under load. */
  loadIn({ began }: Pick<Outage, 'began'>): number | undefined {
    const isDue = this.state.world.now() - began.time >= (this.declared?.within ?? 0);
    return isDue ? this.meter.overload(began, this.reading(), this.lines.showLoop) : undefined;
  }

  /** Judges an outage for which `loadIn` has returned a load. */
  statusWhenBusy(outage: Outage): OutageStatus {
    const { world, excuses } = this.state;
    const { endedAt } = this.restarts;
    if (this.awaitsRestart(outage, 0) || world.now() - endedAt < RESTART_AFTER) return 'pending';
    return world.now() - outage.began.time >= 2 * excuses.clockSkew ? 'overdue' : 'undecided';
  }

  /** Returns the pause before the next attempt. `backoff` is the caller's own choice, which may grow without limit. */
  pauseIn({ began }: Pick<Outage, 'began'>, backoff: Nanos): Nanos {
    return Math.max(Math.min(MAX_PAUSE, backoff), Math.floor((this.state.world.now() - began.time) / 8));
  }

  /** The bound without any excuse. */
  limitFor(wait: Wait): Nanos {
    const { world, test } = this.state;
    const limit = Math.max(MAX_OUTAGE, 2 * (world.health?.startsWithin ?? 0), this.declared?.within ?? 0);
    if (wait !== 'effects') return limit;
    // An update gets as long as the run's first update had, and at least any declared bound.
    const { timeLimit, recovery, settle } = test.spec;
    return Math.max(limit + timeLimit + recovery + settle, ...test.liveness.map(({ within }) => within));
  }

  private awaitsRestart({ began, until, nodes }: Outage, after = RESTART_AFTER): boolean {
    const { state, restarts } = this;
    if (state.failedDisks.size === 0) return false;
    if (until - began.time >= after && until - restarts.endedAt >= RESTART_AFTER)
      restarts.begin(nodes ?? state.liveServers);
    return !restarts.hasExamined;
  }

  private canWaitLonger(): boolean {
    const events = this.state.world.events?.();
    return events !== undefined && events - (this.eventsBeforeExtraWait ??= events) < MAX_EXTRA_EVENTS;
  }
}

import type { Op } from '../../../histories/op.ts';
import { showsProgress } from '../../../workloads/operations/traits.ts';
import { HEAL } from '../../core/controller/interpreter.ts';
import type { NodeId } from '../../core/faults/fault.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import type { UnjudgedRun } from '../judging/judge.ts';
import type { Monitor } from './monitor.ts';

/**
 * Measures the time from the pause of a leader until another node leads. If the system reports no leaders, the time ends with the
 * acknowledgement of a change that began after the pause.
 */
export class FailoverMeter implements Monitor {
  /** The waits for another leader, and for a change. A wait that lasted until the node resumed is infinite. */
  private readonly waits: Record<'leader' | 'change', Nanos[]> = { leader: [], change: [] };
  private hasSeenLeader = false;
  private previousEventAt: Nanos = 0;
  private readonly primaries: () => readonly NodeId[];
  private readonly isChange: (f: string) => boolean;
  private pause: { at: Nanos; leaders: readonly NodeId[]; invokers: Set<Op['process']> } | undefined;

  /** Returns a meter for a test that estimates its failover time, and has no faults but pauses. */
  static of(
    { failover, nemeses, workload }: TestSpec,
    primaries: () => readonly NodeId[],
  ): FailoverMeter | undefined {
    const isProbe = failover !== undefined && nemeses.length === 1 && nemeses[0]!.name === 'pause';
    return isProbe ? new FailoverMeter(primaries, showsProgress(workload)) : undefined;
  }

  constructor(primaries: () => readonly NodeId[], isChange: (f: string) => boolean) {
    this.primaries = primaries;
    this.isChange = isChange;
  }

  /** Reports the median, unless the system does not fail over. A pause before the first election measures nothing. */
  results(): Partial<UnjudgedRun> {
    const { leader, change } = this.waits;
    // The pause of a follower hardly delays a change.
    const samples = this.hasSeenLeader ? leader : change.filter((wait) => wait >= Math.max(...change) / 2);
    const failover = samples.toSorted((a, b) => a - b)[Math.ceil(samples.length / 2) - 1];
    return failover && Number.isFinite(failover) ? { counts: { failover } } : {};
  }

  onEvent({ f, type, time, process }: Op): void {
    const { pause, waits } = this;
    this.hasSeenLeader ||= this.primaries().length > 0;
    if (f === 'process/pause') this.pause = { at: time, leaders: this.primaries(), invokers: new Set() };
    else if (pause !== undefined) {
      const isResumed = f === 'process/resume';
      if (type === 'invoke') pause.invokers.add(process);
      const goal = pause.leaders.length > 0 ? 'leader' : 'change';
      const isOver =
        goal === 'leader'
          ? this.primaries().some((node) => !pause.leaders.includes(node))
          : type === 'ok' && this.isChange(f) && pause.invokers.has(process);
      // The leader has changed at some time since the previous event.
      const end = goal === 'leader' ? Math.ceil((this.previousEventAt + time) / 2) : time;
      if (isOver || isResumed) waits[goal].push(isOver ? end - pause.at : Number.POSITIVE_INFINITY);
      if (isOver || isResumed || f === HEAL) this.pause = undefined;
    }
    this.previousEventAt = time;
  }
}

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
  /** The longest waits for another leader, and for a change. */
  private readonly waits: { leader?: Nanos; change?: Nanos } = {};
  private hasSeenLeader = false;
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

  /** The longest failover so far. A pause before the first election measures nothing. */
  get longest(): Nanos | undefined {
    return this.hasSeenLeader ? this.waits.leader : this.waits.change;
  }

  results(): Partial<UnjudgedRun> {
    return this.longest ? { counts: { failover: this.longest } } : {};
  }

  onEvent({ f, type, time, process }: Op): void {
    const { pause, waits } = this;
    this.hasSeenLeader ||= this.primaries().length > 0;
    if (f === 'process/pause') this.pause = { at: time, leaders: this.primaries(), invokers: new Set() };
    else if (pause !== undefined) {
      const isResumed = f === 'process/resume' || f === HEAL;
      if (type === 'invoke') pause.invokers.add(process);
      const goal = pause.leaders.length > 0 ? 'leader' : 'change';
      const isOver =
        goal === 'leader'
          ? this.primaries().some((node) => !pause.leaders.includes(node))
          : isResumed || (type === 'ok' && this.isChange(f) && pause.invokers.has(process));
      if (isOver) waits[goal] = Math.max(waits[goal] ?? 0, time - pause.at);
      if (isOver || isResumed) this.pause = undefined;
    }
  }
}

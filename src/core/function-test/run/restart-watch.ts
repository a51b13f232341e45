import type { Op } from '../../../../histories/op.ts';
import { HEAL } from '../../controller/interpreter.ts';
import type { NodeId } from '../../faults/fault.ts';

/** Notices whether a host accepts a connection after `faults(...)` has restarted it, and before those faults heal. */
export class RestartWatch {
  wasReached = false;
  private readonly restarted = new Set<NodeId>();

  onFault({ type, f, value }: Pick<Op, 'type' | 'f' | 'value'>): void {
    if (f === HEAL) this.restarted.clear();
    else if (f === 'process/start' && type === 'invoke') this.restarted.add((value as { node: NodeId }).node);
  }

  onConnection(from: NodeId, to: NodeId): void {
    this.wasReached ||= from !== to && this.restarted.has(to);
  }
}

import type { NodeId } from '../../../core/faults/fault.ts';
import type { Baseline, Phase } from './baseline.ts';

/** Whether every node must return the messages of a log or a queue. It is `likely` if the first fault came too early to be sure. */
export type DeliveryDuty = 'certain' | 'likely' | undefined;

/** Records the nodes that have returned messages during a run. A queue is the log `undefined`. */
export class Deliveries {
  /** The most messages that operations with an unknown result may have removed. */
  possiblyRemoved = 0;
  private readonly baseline: Baseline;
  /** For each log, the phase of each node's first message. */
  private readonly logs = new Map<unknown, Map<NodeId, Phase>>();

  constructor(baseline: Baseline) {
    this.baseline = baseline;
  }

  note(node: NodeId, log: unknown, phase: Phase): void {
    const nodes = this.logs.get(log) ?? new Map<NodeId, Phase>();
    if (!nodes.has(node)) this.logs.set(log, nodes.set(node, phase));
  }

  noteIndeterminate(f: string): void {
    this.possiblyRemoved += this.baseline.kinds.maxRemovedBy(f);
  }

  /** If only a leader or an owner returns messages, another node may have taken its place. */
  dutyOf(node: NodeId, log: unknown): DeliveryDuty {
    const { used } = this.baseline;
    const phases = [...used].map((other) => this.logs.get(log)?.get(other));
    if (!used.has(node) || phases.includes(undefined)) return undefined;
    return phases.every((phase) => phase === 'before') ? 'certain' : 'likely';
  }
}

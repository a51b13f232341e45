import type { Op } from '../../histories/op.ts';
import { faultOfOp, type NodeId } from '../../src/core/faults/fault.ts';

/** The state of the nodes' processes, derived from the nemesis operations in the history. */
export interface Processes {
  /** False if a nemesis has killed the node's process and not restarted it yet. */
  isUp(node: NodeId): boolean;
  /** The nodes that any nemesis has killed permanently. */
  readonly gone: ReadonlySet<NodeId>;
  observe(event: Op): void;
}

/**
 * Tracks which processes nemeses have killed. Each nemesis chooses only among running processes, so that it never restarts
 * a process that another nemesis is keeping down.
 */
export function trackProcesses(): Processes {
  const down = new Set<NodeId>();
  const gone = new Set<NodeId>();
  return {
    gone,
    isUp: (node) => !down.has(node),
    observe(event) {
      if (event.process !== 'nemesis' || event.type !== 'invoke') return;
      const fault = faultOfOp(event.f, event.value);
      if (fault.kind === 'process/kill' || fault.kind === 'disk/lose-unsynced') down.add(fault.node);
      if (fault.kind === 'process/kill' && fault.forever) gone.add(fault.node);
      if (fault.kind === 'process/start') down.delete(fault.node);
    },
  };
}

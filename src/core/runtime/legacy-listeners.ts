import type { NodeId } from '../faults/fault.ts';
import type { Nanos } from '../world/nanos.ts';

/** An event that a node's program traced, or `{ crashed }` with the error that ended it. */
export interface TraceEvent {
  readonly time: Nanos;
  readonly node: NodeId;
  readonly event: unknown;
}

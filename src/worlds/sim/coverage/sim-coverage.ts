import type { Coverage } from '../../../core/coverage/coverage.ts';
import { messageHash, mix, nameHash } from '../../../core/coverage/feature-hash.ts';
import type { NodeId } from '../../../core/faults/fault.ts';
import { MILLISECOND, type Nanos } from '../../../core/world/nanos.ts';
import type { Site } from '../../../core/world/sites.ts';
import { DELIVER, REQUEST, SYNCED, TIMER } from '../event-queue.ts';
import type { SimNode } from '../node.ts';
import { Sketch } from './sketch.ts';

/** An event is unusual if its kind and sender are absent from the node's recent events. The window is this many events per node in the cluster. */
const WINDOW_PER_NODE = 6;
const MIN_WINDOW = 30;

/**
 * Collects coverage features that cannot be derived from the trace.
 * For actors, a feature combines an unusual event, whether its node is the leader, and for a message how the receiver's state
 * compares with the sender's. Only unusual events count, because comparing states at every event would double the run time.
 * For traced programs, a feature is a kind of system call.
 */
export class SimCoverage {
  private readonly coverage: Coverage;
  private readonly nodes: readonly SimNode[];
  private readonly window: number;
  private readonly sketches = [new Sketch(), new Sketch()] as const;

  constructor(coverage: Coverage, nodes: readonly SimNode[]) {
    this.coverage = coverage;
    this.nodes = nodes;
    this.window = Math.max(MIN_WINDOW, WINDOW_PER_NODE * nodes.length);
  }

  /** Records an event before it is handled. `kind`, `a` and `b` are as in the `EventQueue`. */
  note(now: Nanos, kind: number, a: number, b: number, payload: unknown): void {
    const eventHash = hashOf(kind, payload);
    if (eventHash === 0) return;
    const { coverage } = this;
    const node = this.nodes[a]!;
    const event = leads(node) ? mix(eventHash, 1) : eventHash;
    if (!coverage.isUnusual(kind === DELIVER ? mix(event, b) : event, node.id, this.window)) return;
    if (coverage.counts(now))
      coverage.note(kind === DELIVER ? mix(event, this.compare(node, this.nodes[b]!)) : event, now);
    coverage.cue(event, node.id);
  }

  /**
   * Records a kind of system call that a traced program has made. With `mayBeCue`, an unusual call is also reported as a cue for
   * faults.
   */
  noteCall(now: Nanos, node: NodeId, kind: number, mayBeCue: boolean): void {
    const { coverage } = this;
    coverage.note(kind, now);
    if (mayBeCue && coverage.isUnusual(kind, node, MIN_WINDOW)) coverage.cue(kind, node);
  }

  /** Records a fault site. Its time is a little early, so that a branch begins before the call and can try another fault at it. */
  noteSite(now: Nanos, { id }: Site): void {
    this.coverage.note(mix(4, Number.parseInt(id, 36)), Math.max(0, now - MILLISECOND));
  }

  private compare({ process: receiver }: SimNode, { process: sender }: SimNode): number {
    const [receiverSketch, senderSketch] = this.sketches;
    receiverSketch.take(receiver?.program, receiver);
    senderSketch.take(sender?.program, sender);
    return receiverSketch.comparedWith(senderSketch);
  }
}

/** Whether the node believes that it is the leader. Exceptions are swallowed, so that observing it cannot change the run. */
export function leads({ process }: SimNode): boolean {
  try {
    return process?.program.leads?.() ?? false;
  } catch {
    return false;
  }
}

/** Hashes the kind of an event and its message type or timer name. Returns 0 for an event that no node handles. */
function hashOf(kind: number, payload: unknown): number {
  if (kind === DELIVER) return mix(1, messageHash(payload));
  if (kind === REQUEST) return mix(2, messageHash((payload as { readonly query: unknown }).query));
  if (kind === TIMER) return mix(3, nameHash(payload as string));
  return kind === SYNCED ? 4 : 0;
}

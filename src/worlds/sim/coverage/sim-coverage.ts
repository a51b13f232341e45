import type { Coverage } from '../../../core/coverage/coverage.ts';
import { messageHash, mix, nameHash } from '../../../core/coverage/feature-hash.ts';
import type { NodeId } from '../../../core/faults/fault.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import { DELIVER, REQUEST, SYNCED, TIMER } from '../event-queue.ts';
import type { SimNode } from '../node.ts';
import { Sketch } from './sketch.ts';

/** Events of a node, for each node that there is, after which one of the same kind and sender is unusual again. */
const MEMORY_A_NODE = 6;
const LEAST_MEMORY = 30;

/**
 * Notes the coverage that no trace has. Of programs that are written for the simulator: each unusual event with the role of its node, and
 * how the state of a message's receiver compares with that of its sender; to look at states at every event would take as long as the run.
 * Of traced programs: their system calls.
 */
export class SimCoverage {
  private readonly coverage: Coverage;
  private readonly nodes: readonly SimNode[];
  private readonly memory: number;
  private readonly sketches = [new Sketch(), new Sketch()] as const;

  constructor(coverage: Coverage, nodes: readonly SimNode[]) {
    this.coverage = coverage;
    this.nodes = nodes;
    this.memory = Math.max(LEAST_MEMORY, MEMORY_A_NODE * nodes.length);
  }

  /** Takes note of an event before it happens; its numbers mean what they mean in the queue. */
  note(now: Nanos, kind: number, a: number, b: number, payload: unknown): void {
    const what = hashOf(kind, payload);
    if (what === 0) return;
    const { coverage } = this;
    const node = this.nodes[a]!;
    const event = leads(node) ? mix(what, 1) : what;
    if (!coverage.isUnusual(kind === DELIVER ? mix(event, b) : event, node.id, this.memory)) return;
    if (coverage.counts(now))
      coverage.note(kind === DELIVER ? mix(event, this.compare(node, this.nodes[b]!)) : event, now);
    coverage.cue(event, node.id);
  }

  /** Takes note of a kind of system call that a traced program has made. */
  noteCall(now: Nanos, node: NodeId, kind: number, mayBeCue: boolean): void {
    const { coverage } = this;
    coverage.note(kind, now);
    if (mayBeCue && coverage.isUnusual(kind, node, LEAST_MEMORY)) coverage.cue(kind, node);
  }

  private compare({ process: receiver }: SimNode, { process: sender }: SimNode): number {
    const [one, other] = this.sketches;
    one.take(receiver?.program, receiver);
    other.take(sender?.program, sender);
    return one.comparedWith(other);
  }
}

/** Whether the node believes itself leader. An exception must not change the run. */
function leads({ process }: SimNode): boolean {
  try {
    return process?.program.leads?.() ?? false;
  } catch {
    return false;
  }
}

/** Hash of an event of a node; 0 for events outside the nodes. */
function hashOf(kind: number, payload: unknown): number {
  if (kind === DELIVER) return mix(1, messageHash(payload));
  if (kind === REQUEST) return mix(2, messageHash((payload as { readonly query: unknown }).query));
  if (kind === TIMER) return mix(3, nameHash(payload as string));
  return kind === SYNCED ? 4 : 0;
}

import type { Fault, NodeId } from '../../core/faults/fault.ts';
import { FIXED_MEMBERS } from '../../core/faults/worlds.ts';
import type { MemberOperator } from '../../core/world/process-deployment.ts';
import type { Departure } from './server-cluster.ts';

/** Faults that hit all processes of a node. */
export type ProcessFault = Extract<
  Fault,
  { readonly kind: 'process/kill' | 'process/start' | 'process/pause' | 'process/resume' }
>;

/** The nodes that process faults can hit. */
export interface FaultyProcesses {
  node(id: NodeId): {
    /** Whether the node was killed permanently. */
    gone: boolean;
    readonly processes: {
      readonly alive: boolean;
      pause(): void | Promise<void>;
      /** Returns whether they were paused. */
      resume(): boolean | Promise<boolean>;
    };
  };
  /** The nodes that are not full members. A node that has left is not started. */
  readonly departures?: ReadonlyMap<NodeId, Departure>;
  /** Returns whether anything was running. */
  kill(id: NodeId): Promise<boolean>;
  start(id: NodeId): Promise<void>;
}

/** The outcome of starting a node that is no longer a member. */
export const HAS_LEFT = 'has left the cluster';

/** Injects a process fault, and returns its outcome for the history. */
export async function performOnProcesses(nodes: FaultyProcesses, fault: ProcessFault): Promise<string> {
  const node = nodes.node(fault.node);
  const { processes } = node;
  switch (fault.kind) {
    case 'process/kill':
      node.gone ||= fault.forever === true;
      return (await nodes.kill(fault.node)) ? 'killed' : 'was dead';
    case 'process/start':
      if (node.gone) return 'is gone for ever';
      if (processes.alive) return 'was alive';
      if (nodes.departures?.get(fault.node) === 'left') return HAS_LEFT;
      await nodes.start(fault.node);
      return 'started';
    case 'process/pause':
      if (!processes.alive) return 'was dead';
      await processes.pause();
      return 'paused';
    case 'process/resume':
      return (await processes.resume()) ? 'resumed' : 'was not paused';
  }
}

/** Asks the operator to take a node out of the cluster or to bring it back. */
export function changeMembers(
  operator: MemberOperator | undefined,
  { kind, node, ...removal }: Extract<Fault, { readonly kind: `members/${string}` }>,
): ReturnType<MemberOperator['want']> {
  if (operator === undefined) throw new Error(FIXED_MEMBERS);
  return operator.want(node, kind === 'members/join', removal);
}

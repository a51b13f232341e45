import type { Fault, NodeId } from '../../core/faults/fault.ts';
import { FIXED_MEMBERS } from '../../core/faults/worlds.ts';
import type { MemberOperator } from '../../core/world/process-deployment.ts';

/** Faults that hit the processes of a node as a whole. */
export type ProcessFault = Extract<
  Fault,
  { readonly kind: 'process/kill' | 'process/start' | 'process/pause' | 'process/resume' }
>;

/** Nodes whose processes faults hit. */
export interface FaultyProcesses {
  node(id: NodeId): {
    /** Killed for ever: nobody starts it again. */
    gone: boolean;
    readonly processes: {
      readonly alive: boolean;
      pause(): void | Promise<void>;
      /** Says whether they were paused. */
      resume(): boolean | Promise<boolean>;
    };
  };
  /** Nodes that leave the cluster or have left it, which are not started; absent where none does. */
  readonly departures?: ReadonlyMap<NodeId, 'leaving' | 'left'>;
  /** Says whether there was anything to kill. */
  kill(id: NodeId): Promise<boolean>;
  start(id: NodeId): Promise<void>;
}

/** The answer to starting a node that is no member. */
export const HAS_LEFT = 'has left the cluster';

/** Performs such a fault; the answer says what came of it. */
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
  { kind, node }: Extract<Fault, { readonly kind: `members/${string}` }>,
): ReturnType<MemberOperator['want']> {
  if (operator === undefined) throw new Error(FIXED_MEMBERS);
  return operator.want(node, kind === 'members/join');
}

import type { NodeId } from '../../../../core/faults/fault.ts';
import type { ParameterValues } from '../../../../core/world/parameters.ts';
import type { DeployOptions, SimDeployment } from '../../../../core/world/system.ts';
import { requestClient } from '../request-client.ts';
import { BroadcastNode } from './broadcast-node.ts';
import { Flooding } from './flooding.ts';
import type { Payload } from './message.ts';
import type { Order } from './order.ts';
import type { FLOODING_PARAMETERS } from './parameters.ts';

export interface FloodingSystem<P extends Payload> {
  /** Whether nodes relay the messages that they receive. */
  readonly relay: boolean;
  /** Creates a node's delivery order. */
  order(self: NodeId, peers: readonly NodeId[]): Order<P>;
  readonly answer?: 'at-once' | 'at-delivery';
}

/** Deploys a broadcast whose messages go to all nodes over stubborn links. */
export function floodingDeployment<P extends Payload>(
  { bugs, parameters }: DeployOptions,
  { relay, order, answer = 'at-once' }: FloodingSystem<P>,
): SimDeployment {
  const { resend } = parameters as ParameterValues<typeof FLOODING_PARAMETERS>;
  return {
    program: (context) =>
      new BroadcastNode(context, {
        bugs,
        order: order(context.id, context.peers),
        spread: (host) => new Flooding<P>(host, { bugs, relay }),
        answer,
        tick: resend,
      }),
    client: requestClient,
  };
}

import { CLIENTS, type Link } from '../../core/faults/fault.ts';
import { DELIVER, REQUEST } from './event-queue.ts';
import type { Simulation } from './simulation.ts';

/**
 * Resets all connections over these links. Messages in flight between actors are lost. Client requests fail with an unknown outcome, since the
 * node may have executed them.
 */
export function resetConnections(sim: Simulation, links: readonly Link[]): void {
  const { network, queue, nodes } = sim;
  const broken = new Set<number>();
  const clientNodes = new Set<number>();
  for (const [one, other] of links) {
    if (one === CLIENTS || other === CLIENTS) {
      const node = network.index(one === CLIENTS ? other : one);
      // Only actors have `SimClient` connections. Machines that joined later have higher indexes.
      if (node < nodes.length) clientNodes.add(node);
    } else {
      const [a, b] = [network.index(one), network.index(other)];
      broken.add(a * network.size + b).add(b * network.size + a);
    }
    network.connections?.reset(one, other);
  }
  queue.annul((kind, to, from) =>
    kind === DELIVER ? broken.has(from * network.size + to) : kind === REQUEST && clientNodes.has(to),
  );
  // Messages on new connections need not wait for those on the old connections.
  for (const link of broken) network.states[link]!.lastArrival = 0;
  for (const node of clientNodes) {
    sim.clientCuts.forget(node);
    for (const client of sim.clients) client.reset(node);
  }
}

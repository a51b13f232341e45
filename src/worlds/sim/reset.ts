import { CLIENTS, type Link } from '../../core/faults/fault.ts';
import { DELIVER, REQUEST } from './event-queue.ts';
import type { Simulation } from './simulation.ts';

/**
 * Resets all connections over these links. Messages in flight between actors are lost. Client requests fail with an unknown outcome, since the
 * node may have executed them.
 */
export function resetConnections(sim: Simulation, links: readonly Link[]): void {
  const { network, queue, nodes } = sim;
  const resetLinks = new Set<number>();
  const clientNodes = new Set<number>();
  for (const [first, second] of links) {
    if (first === CLIENTS || second === CLIENTS) {
      const node = network.index(first === CLIENTS ? second : first);
      // Only actors have `SimClient` connections. Machines that joined later have higher indexes.
      if (node < nodes.length) clientNodes.add(node);
    } else {
      const [a, b] = [network.index(first), network.index(second)];
      resetLinks.add(a * network.size + b).add(b * network.size + a);
    }
    network.connections?.reset(first, second);
  }
  queue.annul((kind, to, from) =>
    kind === DELIVER ? resetLinks.has(from * network.size + to) : kind === REQUEST && clientNodes.has(to),
  );
  // Messages on new connections need not wait for those on the old connections.
  for (const link of resetLinks) network.states[link]!.lastArrival = 0;
  for (const node of clientNodes) {
    sim.clientCuts.forget(node);
    for (const client of sim.clients) client.reset(node);
  }
}

import { CLIENTS, type Link } from '../../core/faults/fault.ts';
import { DELIVER, REQUEST } from './event-queue.ts';
import type { Simulation } from './simulation.ts';

/**
 * Breaks all connections over these links. Messages under way between programs that are written for the simulator are
 * lost. Requests of clients fail with an unknown outcome, since nodes may have carried them out.
 */
export function resetConnections(sim: Simulation, links: readonly Link[]): void {
  const { network, queue, nodes } = sim;
  const broken = new Set<number>();
  const left = new Set<number>();
  for (const [one, other] of links) {
    if (one === CLIENTS || other === CLIENTS) {
      const node = network.index(one === CLIENTS ? other : one);
      // Machines that joined the nodes have no clients of this kind.
      if (node < nodes.length) left.add(node);
    } else {
      const [a, b] = [network.index(one), network.index(other)];
      broken.add(a * network.size + b).add(b * network.size + a);
    }
    network.connections?.reset(one, other);
  }
  queue.annul((kind, to, from) =>
    kind === DELIVER ? broken.has(from * network.size + to) : kind === REQUEST && left.has(to),
  );
  // New connections need not keep the order of messages on the old ones.
  for (const link of broken) network.states[link]!.lastArrival = 0;
  for (const node of left) {
    sim.clientCuts.forget(node);
    for (const client of sim.clients) client.reset(node);
  }
}

import type { Grudge, NodeId } from '../../src/core/faults/fault.ts';
import { majority } from './targets.ts';

/** Nodes receive nothing from outside their own component (Jepsen's complete grudge). */
export function split(components: readonly (readonly NodeId[])[]): Grudge {
  const all = components.flat();
  return grudgeOf(
    all,
    (to, from) => !components.some((component) => component.includes(to) && component.includes(from)),
  );
}

/** The first half of the nodes against the rest, which has one more if the number is odd. */
export function halves(nodes: readonly NodeId[]): Grudge {
  const middle = Math.floor(nodes.length / 2);
  return split([nodes.slice(0, middle), nodes.slice(middle)]);
}

/** One node alone, the others together. */
export function isolate(nodes: readonly NodeId[], alone: NodeId): Grudge {
  return cutOff([alone], nodes);
}

/** Some nodes together, and all others together. */
export function cutOff(some: readonly NodeId[], nodes: readonly NodeId[]): Grudge {
  return split([some, nodes.filter((node) => !some.includes(node))]);
}

/** Two halves that are cut off from each other, and a node, the first, that is connected to both. At least 3 nodes. */
export function bridge(nodes: readonly NodeId[]): Grudge {
  const [middle, ...others] = nodes;
  const grudge = halves(others);
  return { ...grudge, [middle!]: [] };
}

/**
 * Each node is connected to its nearest neighbours on a ring of the nodes, both ways: as few as make a majority with it, the
 * same number on both sides. So every node sees a majority and no two the same one. At least 4 nodes: of 3 on a ring
 * everyone is everyone's neighbour.
 */
export function ring(nodes: readonly NodeId[]): Grudge {
  const n = nodes.length;
  const reach = Math.ceil((majority(n) - 1) / 2);
  const place = new Map(nodes.map((node, i) => [node, i]));
  return grudgeOf(nodes, (to, from) => {
    const apart = Math.abs(place.get(to)! - place.get(from)!);
    return Math.min(apart, n - apart) > reach;
  });
}

/** `receivers` get nothing from `senders` any more, who still get what they send. */
export function oneWay(receivers: readonly NodeId[], senders: readonly NodeId[]): Grudge {
  return Object.fromEntries(receivers.map((to) => [to, senders]));
}

function grudgeOf(nodes: readonly NodeId[], refuses: (to: NodeId, from: NodeId) => boolean): Grudge {
  return Object.fromEntries(nodes.map((to) => [to, nodes.filter((from) => refuses(to, from))]));
}

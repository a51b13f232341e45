import type { Grudge, NodeId } from '../../src/core/faults/fault.ts';
import { majority } from './targets.ts';

/**
 * Partitions the network into these components (Jepsen's `complete-grudge`). A grudge maps each node to the senders that it
 * ignores.
 */
export function split(components: readonly (readonly NodeId[])[]): Grudge {
  const all = components.flat();
  return grudgeOf(
    all,
    (to, from) => !components.some((component) => component.includes(to) && component.includes(from)),
  );
}

/** Splits the nodes into a first and a second half. The second is larger if the number of nodes is odd. */
export function halves(nodes: readonly NodeId[]): Grudge {
  const middle = Math.floor(nodes.length / 2);
  return split([nodes.slice(0, middle), nodes.slice(middle)]);
}

/** Separates one node from all others. */
export function isolate(nodes: readonly NodeId[], node: NodeId): Grudge {
  return isolateGroup([node], nodes);
}

/** Separates a group of nodes from all others. */
export function isolateGroup(group: readonly NodeId[], nodes: readonly NodeId[]): Grudge {
  return split([group, nodes.filter((node) => !group.includes(node))]);
}

/** Splits the nodes into two halves, except for the first node, which stays connected to both. Needs at least 3 nodes. */
export function bridge(nodes: readonly NodeId[]): Grudge {
  const [middle, ...others] = nodes;
  const grudge = halves(others);
  return { ...grudge, [middle!]: [] };
}

/**
 * Arranges the nodes in a ring, and connects each to just enough neighbours on both sides to form a majority. Every node then
 * sees a majority, but no two see the same one. Needs at least 4 nodes, since a ring of 3 is fully connected.
 */
export function ring(nodes: readonly NodeId[]): Grudge {
  const n = nodes.length;
  const reach = Math.ceil((majority(n) - 1) / 2);
  const position = new Map(nodes.map((node, i) => [node, i]));
  return grudgeOf(nodes, (to, from) => {
    const distance = Math.abs(position.get(to)! - position.get(from)!);
    return Math.min(distance, n - distance) > reach;
  });
}

/** Drops packets from `senders` to `receivers`, but not in the other direction. */
export function oneWay(receivers: readonly NodeId[], senders: readonly NodeId[]): Grudge {
  return Object.fromEntries(receivers.map((to) => [to, senders]));
}

function grudgeOf(nodes: readonly NodeId[], drops: (to: NodeId, from: NodeId) => boolean): Grudge {
  return Object.fromEntries(nodes.map((to) => [to, nodes.filter((from) => drops(to, from))]));
}

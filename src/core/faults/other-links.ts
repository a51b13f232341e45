import type { Fault, Link, NodeId } from './fault.ts';
import { cutLinks, grudgeOf } from './grudge.ts';

type NetworkFault = Extract<Fault, { readonly kind: `network/${string}` }>;

export function isNetworkFault(fault: Fault): fault is NetworkFault {
  return fault.kind.startsWith('network/');
}

type Change = (links: readonly Link[]) => readonly Link[];

/** Applies `change` to the links that a fault names. A fault without links is returned unchanged. */
export function withLinks(fault: NetworkFault, change: Change): NetworkFault;
export function withLinks(fault: Fault, change: Change): Fault;
export function withLinks(fault: Fault, change: Change): Fault {
  if ('links' in fault && fault.links !== undefined) return { ...fault, links: change(fault.links) };
  if ('grudge' in fault && fault.grudge !== undefined)
    return { ...fault, grudge: grudgeOf(change(cutLinks(fault.grudge))) };
  return fault;
}

/** Extends a fault to a node's companion machine: `neighbour` gets the same link faults as `node`, except on the link between the two. */
export function extendToNeighbour(fault: Fault, node: NodeId, neighbour: NodeId): Fault {
  return withLinks(fault, (links) =>
    links.flatMap(([from, to]): Link[] => [
      [from, to],
      ...(from === node && to !== neighbour ? [[neighbour, to] as const] : []),
      ...(to === node && from !== neighbour ? [[from, neighbour] as const] : []),
    ]),
  );
}

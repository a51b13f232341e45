import type { Grudge, Link, NodeId } from './fault.ts';

/** The directed links that a grudge cuts. */
export function cutLinks(grudge: Grudge): Link[] {
  return Object.entries(grudge).flatMap(([to, senders]) => senders.map((from): Link => [from, to]));
}

/** The grudge that cuts these links. */
export function grudgeOf(links: readonly Link[]): Grudge {
  const senders = new Map<NodeId, Set<NodeId>>();
  for (const [from, to] of links) senders.set(to, (senders.get(to) ?? new Set<NodeId>()).add(from));
  return Object.fromEntries([...senders].map(([to, blocked]) => [to, [...blocked]]));
}

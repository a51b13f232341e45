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

/** The set difference of two lists of links. */
export function withoutLinks(links: readonly Link[], removed: readonly Link[]): Link[] {
  const keys = new Set(removed.map(String));
  return links.filter((link) => !keys.has(String(link)));
}

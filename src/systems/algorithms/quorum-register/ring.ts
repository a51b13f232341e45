import type { NodeId } from '../../../core/faults/fault.ts';

/**
 * The nodes in ring order, starting at the position that the key hashes to. This is the key's preference list, and its
 * first n nodes are the key's replicas (DeCandia et al. 2007, §4.2 and 4.3).
 */
export function ringFrom(nodes: readonly NodeId[], key: string): NodeId[] {
  let hash = 0;
  for (let i = 0; i < key.length; i++) hash = (hash * 31 + key.charCodeAt(i)) >>> 0;
  const start = hash % nodes.length;
  return [...nodes.slice(start), ...nodes.slice(0, start)];
}

import type { NodeId } from '../../core/faults/fault.ts';
import { every } from './every.ts';
import type { ServerCluster } from './server-cluster.ts';

/** Keeps asking who leads, because a nemesis that wants to know can't wait for an answer. */
export function watchLeaders(cluster: Pick<ServerCluster, 'leaders'>): {
  readonly now: () => readonly NodeId[];
  end(): void;
} {
  let leaders: readonly NodeId[] = [];
  const end = every(250, async () => {
    leaders = await cluster.leaders();
  });
  return { now: () => leaders, end };
}

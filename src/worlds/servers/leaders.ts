import type { NodeId } from '../../core/faults/fault.ts';
import { every } from './every.ts';
import type { ServerCluster } from './server-cluster.ts';

/** Polls for leaders, because a nemesis needs the answer synchronously. */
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

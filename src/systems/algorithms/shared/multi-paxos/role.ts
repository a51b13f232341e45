import type { Reply } from '../log-client.ts';
import type { PaxosNode } from './node.ts';

/** Restarts the election timer, with a random timeout of one to two leases. */
export function resetElectionTimer({ context, settings }: PaxosNode): void {
  context.setTimer('election', context.random.between(settings.lease, 2 * settings.lease));
}

/** Ends this node's leadership or candidacy, because a higher ballot exists. */
export function resign(node: PaxosNode): void {
  const { leadership, output, context } = node;
  node.leader = null;
  node.candidacy = null;
  if (leadership === null) return;
  node.leadership = null;
  context.cancelTimer('heartbeat');
  resetElectionTimer(node);
  // The next leader may still choose these requests, so their outcome is unknown.
  for (const request of leadership.pending.values())
    output.reply(request, { type: 'unknown' } satisfies Reply);
  context.trace({ role: 'follower', ballot: leadership.ballot });
}

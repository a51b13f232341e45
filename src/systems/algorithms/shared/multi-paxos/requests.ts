import type { RequestId } from '../../../../core/world/node-program.ts';
import type { Query, Reply } from '../log-client.ts';
import { isReadOnly } from '../state-machine.ts';
import { propose } from './leader.ts';
import { holdsLease } from './lease.ts';
import type { PaxosNode } from './node.ts';

/** Handles a client request. Only the leader serves it: through the log or, for a read, locally under its lease. */
export function onQuery(node: PaxosNode, request: RequestId, query: Query): void {
  const { leadership, leader, output, sessions } = node;
  const { client, sequence, operation } = query;
  if (leadership === null) {
    output.reply(request, { type: 'not-leader', leader } satisfies Reply);
    return;
  }
  if (isReadOnly(operation) && canReadLocally(node)) {
    output.reply(request, node.machine.perform(operation) satisfies Reply);
    return;
  }
  const session = sessions.get(client);
  if (session !== undefined && session.sequence >= sequence) {
    if (session.sequence === sequence) output.reply(request, session.answer satisfies Reply);
    return;
  }
  propose(node, { type: 'command', client, sequence, operation }, request);
}

/** Whether a local read is safe: the lease excludes other leaders, and earlier leaders' decisions are all applied. */
function canReadLocally(node: PaxosNode): boolean {
  const usesLeaseReads = node.settings.reads === 'lease' || node.bugs.has('lease-by-wall-clock');
  return usesLeaseReads && holdsLease(node) && node.applied >= node.leadership!.firstFree - 1;
}

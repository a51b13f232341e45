import type { RequestId } from '../../../core/world/node-program.ts';
import type { Query, Reply } from '../shared/log-client.ts';
import { isReadOnly } from '../shared/state-machine.ts';
import { beginRead } from './leader/read-index.ts';
import type { RaftNode } from './node.ts';
import { propose } from './write-log.ts';

/** Handles a client request. Only the leader serves it: reads use ReadIndex, and updates go through the log. */
export function onQuery(node: RaftNode, request: RequestId, query: Query): void {
  const { leadership, leader, context } = node;
  const { client, sequence, operation } = query;
  if (leadership === null) {
    context.reply(request, { type: 'not-leader', leader } satisfies Reply);
    return;
  }
  if (isReadOnly(operation)) {
    beginRead(node, request, operation);
    return;
  }
  const session = node.state.sessions.get(client);
  if (session !== undefined && session.sequence >= sequence) {
    // A retry of an applied request. Its response is final, even if this node is no longer the real leader.
    if (session.sequence === sequence) context.reply(request, session.answer satisfies Reply);
    return;
  }
  const { index } = propose(node, { type: 'command', client, sequence, operation });
  leadership.pending.set(index, request);
}

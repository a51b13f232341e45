import type { NodeId } from '../../../../core/faults/fault.ts';
import { type Item, isLeader, resetTimeout, type TotalOrderMessage, type TotalOrderState } from './state.ts';

/** Maximum number of items in one message. */
const BATCH = 200;

type Message<P, T extends string> = Extract<TotalOrderMessage<P>, { type: T }>;

/** On the leader: appends a new item to the log and sends it to the followers (Liskov and Cowling 2012, §4.1, 2-3). */
export function order<P>(state: TotalOrderState<P>, item: Item<P>): void {
  if (state.ordered.has(item.id)) return;
  state.ordered.add(item.id);
  const start = state.log.push(item) - 1;
  for (const peer of state.context.peers) sendPrepare(state, peer, start, [item]);
  commit(state);
}

/** On the leader: sends each follower its unacknowledged items, or a heartbeat if there are none. */
export function prepareAll<P>(state: TotalOrderState<P>): void {
  for (const peer of state.context.peers) {
    const start = state.acknowledged.get(peer) ?? state.delivered;
    sendPrepare(state, peer, start, state.log.slice(start, start + BATCH));
  }
}

function sendPrepare<P>(
  { context, view, delivered }: TotalOrderState<P>,
  to: NodeId,
  start: number,
  items: readonly Item<P>[],
): void {
  context.send(to, { type: 'prepare', view, start, items, committed: delivered });
}

/** On a follower: appends the items that extend its log, delivers committed ones and acknowledges (§4.1, 4 and 7). */
export function onPrepare<P>(
  state: TotalOrderState<P>,
  from: NodeId,
  { view, start, items, committed }: Message<P, 'prepare'>,
): void {
  resetTimeout(state);
  const { log, unapplied } = state;
  const isContiguous = start <= log.length + unapplied.length;
  const newItems = items.slice(Math.max(0, log.length + unapplied.length - start));
  // The bug: items are acknowledged but logged only at commit, so a follower promoted before then lacks them.
  const to = state.options.bugs.has('acks-before-apply') ? unapplied : log;
  if (isContiguous) to.push(...newItems);
  log.push(...unapplied.splice(0, committed - log.length));
  // The bug: an item that no majority has yet may be replaced by the next leader.
  deliverUpTo(state, state.options.bugs.has('delivers-on-receipt') ? log.length : committed);
  state.context.send(from, { type: 'prepared', view, length: log.length + unapplied.length });
}

/** On the leader: records a follower's acknowledged log length. */
export function onPrepared<P>(
  state: TotalOrderState<P>,
  from: NodeId,
  { length }: Message<P, 'prepared'>,
): void {
  state.acknowledged.set(from, Math.max(length, state.acknowledged.get(from) ?? 0));
  commit(state);
}

/** On the leader: commits the items that a majority has, counting the leader (§4.1, 5). */
function commit<P>(state: TotalOrderState<P>): void {
  if (!isLeader(state)) return;
  const lengths = state.context.peers.map((peer) => state.acknowledged.get(peer) ?? 0);
  lengths.push(state.log.length);
  lengths.sort((a, b) => b - a);
  deliverUpTo(state, lengths[state.majority - 1]!);
}

export function deliverUpTo<P>(state: TotalOrderState<P>, committed: number): void {
  const { log, submitted, options } = state;
  while (state.delivered < Math.min(committed, log.length)) {
    const item = log[state.delivered++]!;
    submitted.delete(item.id);
    options.deliver(item);
  }
}

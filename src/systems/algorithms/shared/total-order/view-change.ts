import type { NodeId } from '../../../../core/faults/fault.ts';
import { deliverUpTo } from './ordering.ts';
import { leaderOf, resetTimeout, type TotalOrderMessage, type TotalOrderState, type Vote } from './state.ts';

type Message<P, T extends string> = Extract<TotalOrderMessage<P>, { type: T }>;

/**
 * Moves to `view`: stops acknowledging messages of lower views, and sends the log to the new leader (Liskov and Cowling
 * 2012, §4.2, 1-2, without the round that avoids needless view changes).
 */
export function enterView<P>(state: TotalOrderState<P>, view: number): void {
  state.view = view;
  state.status = 'changing';
  state.votes.clear();
  state.unapplied = [];
  resetTimeout(state);
  campaign(state);
}

/** During a view change: asks the peers to enter the view, and sends this node's vote to its leader. */
export function campaign<P>(state: TotalOrderState<P>): void {
  const { context, view, lastNormal, log, delivered } = state;
  for (const peer of context.peers) context.send(peer, { type: 'change', view });
  const vote: Vote<P> = { type: 'vote', view, lastNormal, log: log.slice(), committed: delivered };
  const leader = leaderOf(state);
  if (leader === context.id) onVote(state, leader, vote);
  else context.send(leader, vote);
}

/** On the leader of a view: starts the view once a majority has voted. A late voter is sent the log. */
export function onVote<P>(state: TotalOrderState<P>, from: NodeId, vote: Vote<P>): void {
  if (state.status === 'normal') {
    sendStart(state, from, 0);
    return;
  }
  state.votes.set(from, vote);
  if (state.votes.size >= state.majority) beginView(state);
}

/**
 * Adopts the most advanced log among the votes. That log contains every committed item, because a committed item is in
 * the logs of a majority, and majorities intersect (§4.2, step 3, and §4.3).
 */
function beginView<P>(state: TotalOrderState<P>): void {
  const votes = [...state.votes.values()];
  let best = state.votes.get(state.context.id) ?? votes[0]!;
  // The bug: the new leader keeps its own log, which may lack committed items.
  if (!state.options.bugs.has('promoted-behind'))
    for (const vote of votes) if (isAhead(vote, best)) best = vote;
  state.log = best.log.slice();
  state.ordered = new Set(state.log.map(({ id }) => id));
  state.acknowledged.clear();
  enterNormalStatus(state);
  for (const peer of state.context.peers) sendStart(state, peer, 0);
  deliverUpTo(state, Math.max(...votes.map(({ committed }) => committed)));
}

function isAhead<P>(a: Vote<P>, b: Vote<P>): boolean {
  return a.lastNormal > b.lastNormal || (a.lastNormal === b.lastNormal && a.log.length > b.log.length);
}

function enterNormalStatus<P>(state: TotalOrderState<P>): void {
  state.status = 'normal';
  state.lastNormal = state.view;
  state.unapplied = [];
  state.votes.clear();
  resetTimeout(state);
}

function sendStart<P>(
  { context, view, log, delivered }: TotalOrderState<P>,
  to: NodeId,
  start: number,
): void {
  context.send(to, { type: 'start', view, start, items: log.slice(start), committed: delivered });
}

/** On a follower: starts the view with the leader's log (§4.2, 5). */
export function onStart<P>(state: TotalOrderState<P>, from: NodeId, message: Message<P, 'start'>): void {
  const { view, start, items, committed } = message;
  if (view === state.view && state.status === 'normal') return;
  state.view = view;
  state.log = [...state.log.slice(0, start), ...items];
  enterNormalStatus(state);
  deliverUpTo(state, committed);
  state.context.send(from, { type: 'prepared', view, length: state.log.length });
}

/** Requests the leader's log after missing the start of its view, since this node's log may differ (§5.2). */
export function fetchView<P>(state: TotalOrderState<P>, from: NodeId, view: number): void {
  if (view > state.view) {
    state.view = view;
    state.status = 'changing';
    state.votes.clear();
    state.unapplied = [];
  }
  resetTimeout(state);
  state.context.send(from, { type: 'fetch', view, delivered: state.delivered });
}

/** On the leader: sends the log to a node that missed the start of the view. */
export function onFetch<P>(
  state: TotalOrderState<P>,
  from: NodeId,
  { delivered }: Message<P, 'fetch'>,
): void {
  sendStart(state, from, delivered);
}

import type { NodeId } from '../../../../core/faults/fault.ts';
import type { Reply } from '../log-client.ts';
import { performOnce } from '../sessions.ts';
import { isSame } from '../synod/ballot.ts';
import type { Accept, Accepted, Chosen } from './messages.ts';
import type { PaxosNode } from './node.ts';
import { recordAccepted } from './records.ts';

/** Maximum number of values in one message to a lagging node. */
const CHUNK = 100;

/** Marks the value of a slot as chosen. */
export function choose(node: PaxosNode, { slot, ballot, value }: Accepted): void {
  const existing = node.log[slot];
  if (existing?.chosen === true) return;
  const accepted = { slot, ballot, value, chosen: true };
  node.log[slot] = accepted;
  // If the value is already on disk, skip the write: the decision can be learned again after a restart.
  if (existing === undefined || !isSame(existing.ballot, ballot)) recordAccepted(node, accepted);
}

/** Applies chosen values in slot order, up to the first gap, and responds to the waiting clients. */
export function applyChosen(node: PaxosNode): void {
  for (let next = node.log[node.applied + 1]; next?.chosen === true; next = node.log[node.applied + 1]) {
    node.applied++;
    apply(node, next);
  }
}

function apply({ machine, sessions, leadership, output }: PaxosNode, { slot, value }: Accepted): void {
  if (value.type === 'noop') return;
  const { client, sequence, operation } = value;
  const answer = performOnce(sessions, client, sequence, () => machine.perform(operation));
  const request = leadership?.pending.get(slot);
  if (request === undefined) return;
  leadership!.pending.delete(slot);
  // The answer is null if the client has already sent a newer request, and no longer expects a response.
  if (answer !== null) output.reply(request, answer satisfies Reply);
}

/**
 * Learns the slots up to the leader's `chosen`. A value accepted in the leader's ballot is the chosen value. The other
 * slots are requested from the leader.
 */
export function learnUpTo(node: PaxosNode, leader: NodeId, { ballot, chosen }: Accept): void {
  for (let slot = node.applied + 1; slot <= chosen; slot++) {
    const accepted = node.log[slot];
    if (accepted === undefined) continue;
    // A value accepted in another ballot may differ from the chosen value.
    if (isSame(accepted.ballot, ballot) || node.bugs.has('commits-other-ballot')) choose(node, accepted);
  }
  applyChosen(node);
  if (node.applied < chosen) requestChosen(node, leader);
}

function requestChosen(node: PaxosNode, leader: NodeId): void {
  const now = node.context.monotonic();
  if (now - node.lastCatchUpAt < node.settings.heartbeat) return;
  node.lastCatchUpAt = now;
  node.output.send(leader, { type: 'lacks', from: node.applied + 1 });
}

/** Sends up to CHUNK chosen values, starting at slot `from`. */
export function onLacks(node: PaxosNode, to: NodeId, from: number): void {
  const until = Math.min(node.applied, from + CHUNK - 1);
  const values = node.log.slice(from, until + 1) as Accepted[];
  if (values.length > 0) node.output.send(to, { type: 'chosen', values });
}

export function onChosen(node: PaxosNode, from: NodeId, { values }: Chosen): void {
  for (const accepted of values) choose(node, accepted);
  applyChosen(node);
  // A full chunk means that more may be missing, so request the rest immediately.
  if (values.length === CHUNK && node.log[node.applied] === values[CHUNK - 1])
    node.output.send(from, { type: 'lacks', from: node.applied + 1 });
}

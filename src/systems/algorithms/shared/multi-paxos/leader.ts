import type { NodeId } from '../../../../core/faults/fault.ts';
import type { RequestId } from '../../../../core/world/node-program.ts';
import { isSame } from '../synod/ballot.ts';
import { accept } from './acceptor.ts';
import { applyChosen, choose } from './learner.ts';
import { grantLease, leaseClock } from './lease.ts';
import type { AcceptedAnswer, Value } from './messages.ts';
import type { Candidacy, Leadership, PaxosNode } from './node.ts';

const NOOP: Value = { type: 'noop' };

/** Becomes leader after phase 1: re-proposes every value that may be chosen, and fills gaps (Lamport 2001, §3). */
export function becomeLeader(node: PaxosNode, { ballot, from, reported }: Candidacy): void {
  const { context, log, bugs } = node;
  // The bug: a leader that uses only its own log gives new commands to slots that are already decided.
  const recovered = bugs.has('gap-filled-with-new-value')
    ? new Map(log.slice(from).flatMap((a) => (a === undefined ? [] : [[a.slot, a]])))
    : reported;
  const firstFree = Math.max(from - 1, ...recovered.keys()) + 1;
  node.candidacy = null;
  node.leader = context.id;
  const leadership: Leadership = {
    ballot,
    firstFree,
    next: firstFree,
    open: new Map(),
    pending: new Map(),
    acknowledgedSendTimes: new Map(),
  };
  node.leadership = leadership;
  context.cancelTimer('election');
  context.trace({ role: 'leader', ballot });
  for (let slot = from; slot < firstFree; slot++) {
    const proposal = recovered.get(slot);
    if (proposal?.chosen === true) choose(node, proposal);
    else leadership.open.set(slot, { value: proposal?.value ?? NOOP, acceptedBy: new Set() });
  }
  onHeartbeatTimer(node);
  for (const [slot, { value }] of leadership.open) acceptOwn(node, slot, value);
}

/** Proposes a value for the next free slot, with phase 2 only. `request` is null if no client waits for it. */
export function propose(node: PaxosNode, value: Value, request: RequestId | null): void {
  const leadership = node.leadership!;
  const slot = leadership.next++;
  leadership.open.set(slot, { value, acceptedBy: new Set() });
  if (request !== null) leadership.pending.set(slot, request);
  for (const peer of node.context.peers) sendAccept(node, peer, [slot]);
  acceptOwn(node, slot, value);
}

/** Sends heartbeats, and retransmits the proposals that are not chosen yet. */
export function onHeartbeatTimer(node: PaxosNode): void {
  const { leadership, context } = node;
  if (leadership === null) return;
  grantLease(node, context.id);
  for (const peer of context.peers) {
    const unanswered = [...leadership.open]
      .filter(([, { acceptedBy }]) => !acceptedBy.has(peer))
      .map(([slot]) => slot);
    sendAccept(node, peer, unanswered);
  }
  context.setTimer('heartbeat', node.settings.heartbeat);
}

/** Counts acceptances. A value is chosen once a majority has accepted it. */
export function onAccepted(node: PaxosNode, from: NodeId, message: AcceptedAnswer): void {
  const { leadership } = node;
  if (leadership === null || !isSame(leadership.ballot, message.ballot)) return;
  const { acknowledgedSendTimes } = leadership;
  acknowledgedSendTimes.set(
    from,
    Math.max(acknowledgedSendTimes.get(from) ?? message.sentAt, message.sentAt),
  );
  for (const slot of message.slots) countAcceptance(node, leadership, slot, from);
  applyChosen(node);
}

/** Accepts the leader's own proposal. The vote counts at once, as output commit delays its effects until it is durable. */
function acceptOwn(node: PaxosNode, slot: number, value: Value): void {
  const leadership = node.leadership!;
  accept(node, slot, leadership.ballot, value);
  countAcceptance(node, leadership, slot, node.context.id);
  applyChosen(node);
}

function countAcceptance(
  node: PaxosNode,
  { ballot, open }: Leadership,
  slot: number,
  acceptor: NodeId,
): void {
  const proposed = open.get(slot);
  if (proposed === undefined) return;
  proposed.acceptedBy.add(acceptor);
  if (proposed.acceptedBy.size < node.majority) return;
  open.delete(slot);
  choose(node, { slot, ballot, value: proposed.value, chosen: true });
}

function sendAccept(node: PaxosNode, to: NodeId, slots: readonly number[]): void {
  const { ballot, open } = node.leadership!;
  const proposals = slots.map((slot) => ({ slot, value: open.get(slot)!.value }));
  node.output.send(to, {
    type: 'accept',
    ballot,
    proposals,
    chosen: node.applied,
    sentAt: leaseClock(node),
  });
}

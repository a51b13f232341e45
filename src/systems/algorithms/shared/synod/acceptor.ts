import { type Ballot, higher, isAbove, NO_BALLOT } from './ballot.ts';

/** A value with the ballot in which it was proposed. */
export interface Proposal {
  readonly ballot: Ballot;
  readonly value: unknown;
}

/** An acceptor's durable state for one decision (Lamport 2001, §2.5). */
export interface Acceptor {
  /** The highest ballot that the acceptor has responded to. It rejects lower ones. */
  promised: Ballot;
  /** The accepted proposal with the highest ballot. */
  accepted: Proposal | null;
}

export function newAcceptor(): Acceptor {
  return { promised: NO_BALLOT, accepted: null };
}

/**
 * Phase 1b: promises to reject ballots below `ballot` (Lamport 2001, §2.2). Returns false if a higher ballot is already
 * promised.
 */
export function promise(acceptor: Acceptor, ballot: Ballot): boolean {
  if (isAbove(acceptor.promised, ballot)) return false;
  acceptor.promised = ballot;
  return true;
}

/** Phase 2b: accepts a proposal unless a higher ballot is already promised (Lamport 2001, §2.2, P1a). */
export function accept(acceptor: Acceptor, proposal: Proposal, bugs: ReadonlySet<string>): boolean {
  // The bug: accepting a lower ballot can form a majority for a value that a higher ballot has already ruled out.
  if (isAbove(acceptor.promised, proposal.ballot) && !bugs.has('accepts-lower-ballot')) return false;
  acceptor.promised = higher(acceptor.promised, proposal.ballot);
  acceptor.accepted = proposal;
  return true;
}

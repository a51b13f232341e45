import type { NodeId } from '../../../../core/faults/fault.ts';
import type { Proposal } from './acceptor.ts';
import { type Ballot, isAbove, NO_BALLOT } from './ballot.ts';

/** The state of a proposer, which starts one ballot after another until a value is decided. */
export interface Proposer {
  /** The proposer's own value, used if no acceptor reports an accepted one. */
  readonly own: unknown;
  /** Phases 1 and 2. */
  phase: 'prepare' | 'accept';
  ballot: Ballot;
  /** The nodes that have answered in this phase. */
  answered: Set<NodeId>;
  /** Phase 1: the accepted proposal with the highest ballot among those reported. */
  found: Proposal | null;
  /** Phase 2: the proposed value. */
  value: unknown;
  /** Some acceptor has promised a higher ballot than this one. */
  outbid: boolean;
  /** The number of ballots that were outbid. */
  failures: number;
  /** The highest round reported in a rejection. */
  highestMet: number;
}

export function newProposer(own: unknown): Proposer {
  return {
    own,
    phase: 'prepare',
    ballot: NO_BALLOT,
    answered: new Set(),
    found: null,
    value: null,
    outbid: false,
    failures: 0,
    highestMet: 0,
  };
}

/** Begins a ballot with phase 1. */
export function begin(proposer: Proposer, ballot: Ballot): void {
  proposer.phase = 'prepare';
  proposer.ballot = ballot;
  proposer.answered = new Set();
  proposer.found = null;
  proposer.outbid = false;
}

/** Records a promise for the current ballot, and the proposal that its sender has accepted. */
export function notePromise(proposer: Proposer, from: NodeId, accepted: Proposal | null): void {
  proposer.answered.add(from);
  const { found } = proposer;
  if (accepted !== null && (found === null || isAbove(accepted.ballot, found.ballot)))
    proposer.found = accepted;
}

/** Starts phase 2 once a majority has promised, with a value that is safe to propose (Lamport 2001, §2.2, P2c). */
export function propose(proposer: Proposer, bugs: ReadonlySet<string>): void {
  const { found, own } = proposer;
  // An accepted value may already be decided, so it takes precedence over the proposer's own.
  proposer.value = found === null || bugs.has('keeps-own-value') ? own : found.value;
  proposer.phase = 'accept';
  proposer.answered = new Set();
}

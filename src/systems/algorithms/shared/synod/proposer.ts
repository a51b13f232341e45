import type { NodeId } from '../../../../core/faults/fault.ts';
import type { Proposal } from './acceptor.ts';
import { type Ballot, isAbove, NO_BALLOT } from './ballot.ts';

/** The state of a proposer, which starts one ballot after another until a value is decided. */
export interface Proposer {
  /** The proposer's own value. It is proposed only if no acceptor reports an accepted value. */
  readonly ownValue: unknown;
  /** `prepare` is phase 1, and `accept` is phase 2. */
  phase: 'prepare' | 'accept';
  ballot: Ballot;
  /** The nodes that have answered in this phase. */
  answered: Set<NodeId>;
  /** Phase 1: the accepted proposal with the highest ballot among those reported. */
  highestAccepted: Proposal | null;
  /** Phase 2: the proposed value. */
  value: unknown;
  /** Whether an acceptor has rejected the current ballot because it has promised a higher ballot. */
  outbid: boolean;
  /** The number of ballots that were outbid. */
  failures: number;
  /** The highest round reported in a rejection. */
  highestRoundSeen: number;
}

export function newProposer(ownValue: unknown): Proposer {
  return {
    ownValue,
    phase: 'prepare',
    ballot: NO_BALLOT,
    answered: new Set(),
    highestAccepted: null,
    value: null,
    outbid: false,
    failures: 0,
    highestRoundSeen: 0,
  };
}

/** Begins a ballot with phase 1. */
export function begin(proposer: Proposer, ballot: Ballot): void {
  proposer.phase = 'prepare';
  proposer.ballot = ballot;
  proposer.answered = new Set();
  proposer.highestAccepted = null;
  proposer.outbid = false;
}

/** Records a promise for the current ballot, and the proposal that its sender has accepted. */
export function notePromise(proposer: Proposer, from: NodeId, accepted: Proposal | null): void {
  proposer.answered.add(from);
  const { highestAccepted } = proposer;
  if (accepted !== null && (highestAccepted === null || isAbove(accepted.ballot, highestAccepted.ballot)))
    proposer.highestAccepted = accepted;
}

/** Starts phase 2 once a majority has promised, with a value that is safe to propose (Lamport 2001, §2.2, P2c). */
export function propose(proposer: Proposer, bugs: ReadonlySet<string>): void {
  const { highestAccepted, ownValue } = proposer;
  // An accepted value may already be decided, so it takes precedence over the proposer's own value.
  proposer.value = highestAccepted === null || bugs.has('keeps-own-value') ? ownValue : highestAccepted.value;
  proposer.phase = 'accept';
  proposer.answered = new Set();
}

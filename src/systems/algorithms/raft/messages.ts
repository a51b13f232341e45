import type { NodeId } from '../../../core/faults/fault.ts';
import type { Entry } from './entry.ts';

/** RequestVote, or a pre-vote, which tests whether an election could succeed (Ongaro 2014, figure 3.1 and §9.6). */
export interface VoteRequest {
  readonly type: 'vote-request';
  /** The term in which the sender is a candidate, or would be. */
  readonly term: number;
  readonly pre: boolean;
  readonly lastIndex: number;
  readonly lastTerm: number;
}

export interface Vote {
  readonly type: 'vote';
  /** The request's term if the vote is granted, otherwise the voter's term. */
  readonly term: number;
  readonly pre: boolean;
  readonly granted: boolean;
}

/** AppendEntries (figure 3.1). It also serves as the heartbeat, and to confirm leadership for reads. */
export interface Append {
  readonly type: 'append';
  readonly term: number;
  readonly prevIndex: number;
  readonly prevTerm: number;
  readonly entries: readonly Entry[];
  readonly commit: number;
  /** The leader's latest read round (§6.4). A response confirms that the sender was still leader when that round began. */
  readonly round: number;
}

export interface Appended {
  readonly type: 'appended';
  readonly term: number;
  readonly ok: boolean;
  /** If ok, the last index at which the sender's durable log matches the leader's. Otherwise the rejected `prevIndex`. */
  readonly index: number;
  /** If not ok: where the sender's log may diverge from the leader's, and its term there (0 if the log is too short). */
  readonly conflictIndex: number;
  readonly conflictTerm: number;
  readonly round: number;
}

/** InstallSnapshot (figure 5.3), without chunking. */
export interface Install {
  readonly type: 'install';
  readonly term: number;
  readonly snapshot: Snapshot;
}

export type Message = VoteRequest | Vote | Append | Appended | Install;

/** The state after applying all entries up to `index`. */
export interface Snapshot {
  readonly index: number;
  /** The term of the entry at `index`. */
  readonly term: number;
  /** The members as of `index`. */
  readonly voters: readonly NodeId[];
  /** The state machine and the deduplication table, as JSON. */
  readonly state: string;
}

import type { NodeId } from '../../../core/faults/fault.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { NodeContext, RequestId } from '../../../core/world/node-program.ts';
import type { Operation } from '../shared/state-machine.ts';
import type { Bugs } from './bugs.ts';
import type { Ranking } from './leader/ranking.ts';
import type { Log } from './log.ts';
import type { Message, Snapshot } from './messages.ts';
import type { ReplicatedState } from './replicated-state.ts';
import type { Settings } from './settings.ts';
import type { Journal } from './storage/journal.ts';

export type Role = 'follower' | 'pre-candidate' | 'candidate' | 'leader';

/** All that a node knows (Ongaro 2014, figure 3.1): plain data, changed by the functions of the other files. */
export interface RaftNode {
  readonly context: NodeContext<Message>;
  readonly settings: Settings;
  readonly bugs: Bugs;
  readonly journal: Journal;

  term: number;
  votedFor: NodeId | null;
  readonly log: Log;
  /** The latest snapshot that is durable. */
  snapshot: Snapshot | null;
  /** The members by the latest configuration in the log, and the index of that entry. */
  voters: readonly NodeId[];
  votersIndex: number;
  /** Nodes that an operator has taken out, as far as this process knows. */
  readonly unwanted: Set<NodeId>;

  commitIndex: number;
  appliedIndex: number;
  state: ReplicatedState;

  role: Role;
  leader: NodeId | null;
  /** When a leader was last heard; monotonic time. */
  leaderHeardAt: Nanos;
  /** Since when there has been neither a leader nor a candidate to vote for; monotonic time. */
  quietSince: Nanos;
  /** Drawn anew for each wait. */
  electionTimeout: Nanos;
  /** Nodes that voted for this candidate or pre-candidate. */
  readonly votes: Set<NodeId>;
  /** Votes that were granted and not yet sent, oldest first: each waits until it is durable. */
  readonly promises: VotePromise[];

  /** As a follower: up to here the log equals the leader's; what of it was acknowledged; the latest round heard of. */
  matchedIndex: number;
  acknowledgedIndex: number;
  heardRound: number;

  leadership: Leadership | null;
}

export interface VotePromise {
  readonly to: NodeId;
  readonly term: number;
  /** The journal's change with this number must be durable before the vote is sent. */
  readonly recorded: number;
}

/** The state of a leader. */
export interface Leadership {
  /** The first entry of its term. Reads wait until it is applied, for only then is all committed before known. */
  readonly firstIndex: number;
  /** One for every other node: those that are no members get the log too, and count for nothing. */
  readonly progress: ReadonlyMap<NodeId, Progress>;
  /** Requests whose entry is in the log and not applied yet, by index. */
  readonly pending: Map<number, RequestId>;
  /** The other members as of the last look at who answers. */
  members: Members | null;
  /** The last index of the log when no other node could be sent more of it; -1 where one may now get more. */
  replicated: number;
  /** Reads that wait for their round, oldest first. */
  readonly reads: Read[];
  /** The latest read round begun, and the latest that a majority confirmed. */
  round: number;
  confirmedRound: number;
}

/** The nodes whose answers count. */
export interface Members {
  readonly voters: readonly NodeId[];
  /** Whether the leader is one of them. */
  readonly isMember: boolean;
  readonly followers: ReadonlySet<Progress>;
  /** The numbers of these names that the followers have. `majority.ts` changes both together. */
  readonly match: Ranking;
  readonly round: Ranking;
}

/** How far one other node has come. */
export interface Progress {
  readonly peer: NodeId;
  /**
   * `replicate`: entries are sent as they come, without waiting for answers; `probe`: one message at a time, to find
   * where the logs part; `install`: it lacks entries that are no longer in the log, and was sent the snapshot.
   */
  mode: 'replicate' | 'probe' | 'install';
  /** The next entry to send. */
  next: number;
  /** Up to here its log on disk is known to equal the leader's. */
  match: number;
  /** The latest read round it confirmed. */
  round: number;
  heardAt: Nanos;
  installSentAt: Nanos;
}

export interface Read {
  readonly request: RequestId;
  readonly operation: Operation;
  /** It sees at least the state as of this entry. */
  readonly index: number;
  /** It may be answered once this round is confirmed. */
  readonly round: number;
}

/** The least number of members that is a majority. */
export function quorum(voters: readonly NodeId[]): number {
  return (voters.length >> 1) + 1;
}

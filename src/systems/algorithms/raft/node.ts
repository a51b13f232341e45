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

/** The state of a Raft node (Ongaro 2014, figure 3.1). It is plain data, changed by the functions in the other files. */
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
  /** The members in the log's latest configuration, and the index of that entry. */
  voters: readonly NodeId[];
  votersIndex: number;
  /** Nodes that an operator has asked this process to remove. */
  readonly unwanted: Set<NodeId>;

  commitIndex: number;
  appliedIndex: number;
  state: ReplicatedState;

  role: Role;
  leader: NodeId | null;
  /** When this node last heard from a leader, in monotonic time. */
  leaderHeardAt: Nanos;
  /** When the current election timeout began: the last contact with a leader, or the last vote. Monotonic time. */
  quietSince: Nanos;
  /** The current election timeout. It is randomized again whenever the timer restarts. */
  electionTimeout: Nanos;
  /** Nodes that voted for this candidate or pre-candidate. */
  readonly votes: Set<NodeId>;
  /** Granted votes that wait to become durable before they are sent, oldest first. */
  readonly promises: VotePromise[];

  /** On a follower: the last index at which the log is known to match the leader's. */
  matchedIndex: number;
  /** On a follower: the last index acknowledged to the leader. */
  acknowledgedIndex: number;
  /** On a follower: the leader's latest read round. */
  heardRound: number;

  leadership: Leadership | null;
}

export interface VotePromise {
  readonly to: NodeId;
  readonly term: number;
  /** The vote is sent once `journal.durable` reaches this change number. */
  readonly recorded: number;
}

/** The state of a leader. */
export interface Leadership {
  /** The first entry of the leader's term. Reads wait for it, because only then are all earlier commits known. */
  readonly firstIndex: number;
  /** The progress of every other node. Non-members also receive the log, but do not count towards a majority. */
  readonly progress: ReadonlyMap<NodeId, Progress>;
  /** Requests whose entry is in the log and not applied yet, by index. */
  readonly pending: Map<number, RequestId>;
  /** A cache that `membersOf` rebuilds when the configuration changes. */
  members: Members | null;
  /** Lets `replicate` skip its work: the last log index when it last found nothing more to send, or -1 if it must run again. */
  replicated: number;
  /** Reads that wait for their round, oldest first. */
  readonly reads: Read[];
  /** The latest read round begun, and the latest that a majority confirmed. */
  round: number;
  confirmedRound: number;
}

/** The nodes that count towards a majority. */
export interface Members {
  readonly voters: readonly NodeId[];
  /** Whether the leader is one of the voters. */
  readonly isMember: boolean;
  readonly followers: ReadonlySet<Progress>;
  /** The followers' `match` and `round` values, sorted. `majority.ts` keeps them consistent with `Progress`. */
  readonly match: Ranking;
  readonly round: Ranking;
}

/** The leader's view of one follower's replication. */
export interface Progress {
  readonly peer: NodeId;
  /**
   * `replicate`: entries are pipelined without waiting for responses. `probe`: one message at a time, to find where the
   * logs diverge. `install`: the follower needs compacted entries, and was sent the snapshot.
   */
  mode: 'replicate' | 'probe' | 'install';
  /** The next entry to send. */
  next: number;
  /** The last index at which the follower's durable log is known to match the leader's. */
  match: number;
  /** The latest read round that the follower has confirmed. */
  round: number;
  heardAt: Nanos;
  installSentAt: Nanos;
}

export interface Read {
  readonly request: RequestId;
  readonly operation: Operation;
  /** The read index: the read waits until this entry is applied. */
  readonly index: number;
  /** The read may be answered once this round is confirmed. */
  readonly round: number;
}

/** The size of the smallest majority. */
export function quorum(voters: readonly NodeId[]): number {
  return (voters.length >> 1) + 1;
}

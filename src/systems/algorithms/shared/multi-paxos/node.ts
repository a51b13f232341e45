import type { NodeId } from '../../../../core/faults/fault.ts';
import type { Nanos } from '../../../../core/world/nanos.ts';
import type { NodeContext, RequestId } from '../../../../core/world/node-program.ts';
import type { OutputCommit } from '../output-commit.ts';
import type { Sessions } from '../sessions.ts';
import type { Answer, Operation } from '../state-machine.ts';
import { type Ballot, NO_BALLOT } from '../synod/ballot.ts';
import type { Accepted, Message, Value } from './messages.ts';
import type { Settings } from './settings.ts';

/** The replicated state machine. It must be deterministic, so that all replicas have the same state and responses. */
export interface StateMachine {
  perform(operation: Operation): Answer;
}

/** The state of a Multi-Paxos node, changed by the functions in the other files. */
export interface PaxosNode {
  readonly context: NodeContext<Message>;
  readonly output: OutputCommit<Message>;
  readonly settings: Settings;
  readonly bugs: ReadonlySet<string>;
  readonly machine: StateMachine;
  readonly sessions: Sessions<Answer>;
  readonly majority: number;

  /** Acceptor state: one promise for all slots, and the accepted proposals by slot. Slots start at 1. */
  promised: Ballot;
  readonly log: (Accepted | undefined)[];
  /** The lease that this node has granted. `until` is by its own clock. */
  lease: { readonly holder: NodeId; readonly until: Nanos };

  /** Learner state: every slot up to this one is chosen and applied. */
  applied: number;
  /** When the node last requested missing values, in monotonic time. */
  lastCatchUpAt: Nanos;

  /** The last known leader, or null if this node has since promised a higher ballot. */
  leader: NodeId | null;
  /** The highest round reported in a rejection of this node's ballots. */
  highestRoundSeen: number;
  candidacy: Candidacy | null;
  leadership: Leadership | null;
}

/** The state of a candidate during phase 1. */
export interface Candidacy {
  readonly ballot: Ballot;
  /** The first slot that the candidate does not know to be chosen. */
  readonly from: number;
  readonly promised: Set<NodeId>;
  /** For each slot, the proposal with the highest ballot that a promise has reported. */
  readonly reported: Map<number, Accepted>;
}

/** The state of a leader, which has completed phase 1 for all future slots. */
export interface Leadership {
  readonly ballot: Ballot;
  /** The first free slot when this node became leader. Earlier slots belong to earlier leaders. */
  readonly firstFree: number;
  next: number;
  /** The leader's proposals that are not yet known to be chosen, by slot. */
  readonly open: Map<number, Proposed>;
  /** Client requests that wait for their slot to be applied, by slot. */
  readonly pending: Map<number, RequestId>;
  /** For each peer, the send time (by this node's clock) of the latest message that it acknowledged. */
  readonly acknowledgedSendTimes: Map<NodeId, Nanos>;
}

export interface Proposed {
  readonly value: Value;
  /** The nodes that have accepted the value. */
  readonly acceptedBy: Set<NodeId>;
}

/** Creates a node with empty state, for `recover` to fill. */
export function newNode(
  parts: Pick<PaxosNode, 'context' | 'output' | 'settings' | 'bugs' | 'machine'>,
): PaxosNode {
  return {
    ...parts,
    sessions: new Map(),
    majority: Math.floor((parts.context.peers.length + 1) / 2) + 1,
    promised: NO_BALLOT,
    log: [],
    lease: { holder: '', until: 0 },
    applied: 0,
    lastCatchUpAt: Number.NEGATIVE_INFINITY,
    leader: null,
    highestRoundSeen: 0,
    candidacy: null,
    leadership: null,
  };
}

import type { NodeId } from '../../../core/faults/fault.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { Message as PaxosMessage } from '../shared/multi-paxos/messages.ts';

/** The number of a group. Each group stores a share of the keys in its own Paxos log, replicated on all nodes. */
export type Group = number;
export type Txn = string;

/** The part of a transaction that belongs to one group: the keys that it only reads there, and its writes. */
export interface Part {
  readonly group: Group;
  readonly reads: readonly string[];
  readonly writes: readonly (readonly [key: string, value: unknown])[];
}

/** The commit timestamp, or `abort`. */
export type Outcome = Nanos | 'abort';

/** An entry in a group's log (Corbett et al. 2012, §4.2.1). */
export type Entry =
  /** A participant guarantees that it can commit its part, at `ts` or later. */
  | {
      readonly f: 'prepare';
      readonly txn: Txn;
      readonly part: Part;
      readonly coordinator: Group;
      readonly ts: Nanos;
    }
  /** In the coordinator's group: the decision, with the coordinator's own part. */
  | {
      readonly f: 'decide';
      readonly txn: Txn;
      readonly part: Part | null;
      readonly participants: readonly Group[];
      readonly outcome: Outcome;
    }
  /** The outcome takes effect in this group. */
  | { readonly f: 'finish'; readonly txn: Txn; readonly outcome: Outcome }
  /** In the coordinator's group: every participant has acknowledged the outcome. */
  | { readonly f: 'end'; readonly txn: Txn }
  /** A no-op that advances time: all later entries have a timestamp after `ts`. */
  | { readonly f: 'tick'; readonly ts: Nanos };

/** A message between nodes: either Paxos traffic within a group, or a message from one group to another. */
export interface Message {
  readonly group: Group;
  readonly message: PaxosMessage | GroupMessage;
}

/** A message for the leader of `group`. It goes to all nodes, but only the leader handles it. `by` is the sending group. */
export type GroupMessage =
  | {
      readonly type: 'ask-prepare';
      readonly group: Group;
      readonly txn: Txn;
      readonly part: Part;
      readonly by: Group;
    }
  /** `ts` is the prepare timestamp, or null if the participant cannot commit. */
  | {
      readonly type: 'prepared';
      readonly group: Group;
      readonly txn: Txn;
      readonly by: Group;
      readonly ts: Nanos | null;
    }
  | {
      readonly type: 'outcome';
      readonly group: Group;
      readonly txn: Txn;
      readonly by: Group;
      readonly outcome: Outcome;
    }
  | { readonly type: 'finished'; readonly group: Group; readonly txn: Txn; readonly by: Group }
  /** A prepared participant asks for the outcome. */
  | { readonly type: 'inquiry'; readonly group: Group; readonly txn: Txn; readonly by: Group }
  /** Asks the leader to advance the group's safe time to `ts`, for a snapshot read. */
  | { readonly type: 'advance'; readonly group: Group; readonly ts: Nanos }
  /** Sent by a node to itself. Its arrival confirms that the group state which a snapshot read saw is durable. */
  | { readonly type: 'shown'; readonly group: Group; readonly read: number };

/** A client's request. */
export type Query =
  /** To a group's leader: locks and reads a key. `age` is the wound-wait priority, or null in the first request. */
  | {
      readonly type: 'lock';
      readonly group: Group;
      readonly txn: Txn;
      readonly age: string | null;
      readonly key: string;
      readonly exclusive: boolean;
    }
  /** To the leader of the coordinating group, which is the group of the first part. */
  | { readonly type: 'commit'; readonly txn: Txn; readonly parts: readonly Part[] }
  /** To a group's leader: the client abandons the transaction. */
  | { readonly type: 'release'; readonly group: Group; readonly txn: Txn }
  /** To any node: reads these keys (all keys if null) at a single timestamp. */
  | { readonly type: 'snapshot'; readonly keys: readonly string[] | null };

export type Reply =
  | { readonly type: 'locked'; readonly value: unknown; readonly age: string }
  | { readonly type: 'committed' }
  | { readonly type: 'values'; readonly values: readonly (readonly [key: string, value: unknown])[] }
  /** The request had no effect, and never will. */
  | { readonly type: 'aborted' }
  | { readonly type: 'not-leader'; readonly leader: NodeId | null }
  /** The transaction may still commit. */
  | { readonly type: 'unknown' };

/** The group that stores a key. */
export function groupOf(key: string, groups: number): Group {
  let hash = 0;
  for (let i = 0; i < key.length; i++) hash = (hash * 31 + key.charCodeAt(i)) >>> 0;
  return hash % groups;
}

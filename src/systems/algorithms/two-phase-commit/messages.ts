import type { NodeId } from '../../../core/faults/fault.ts';
import type { Balances } from '../shared/shards/shard.ts';
import type { Decision, Work } from '../shared/shards/transfers.ts';

type Txn = Work['txn'];

/** Messages between nodes (Bernstein, Hadzilacos and Goodman 1987, §7.4, figure 7.3). */
export type Message =
  /** The coordinator asks for a vote. */
  | { readonly type: 'vote-request'; readonly work: Work }
  /** `balances` is the result of a read transaction. */
  | { readonly type: 'vote'; readonly txn: Txn; readonly vote: 'yes' | 'no'; readonly balances?: Balances }
  | { readonly type: 'decision'; readonly txn: Txn; readonly decision: Decision }
  /** Acknowledges a commit decision, once it is durable. */
  | { readonly type: 'done'; readonly txn: Txn }
  /** The sender has voted yes and asks for the decision. */
  | { readonly type: 'inquiry'; readonly txn: Txn; readonly coordinator: NodeId };

/** A record in a node's log file. */
export type LogRecord =
  | {
      readonly what: 'yes';
      readonly txn: Txn;
      readonly time: number;
      readonly work: Work;
      readonly coordinator: NodeId;
    }
  | { readonly what: 'no' | Decision; readonly txn: Txn; readonly time: number }
  /** The coordinator's decision to commit. An `end` record follows once all participants have acknowledged it. */
  | {
      readonly what: 'decided';
      readonly txn: Txn;
      readonly time: number;
      readonly participants: readonly NodeId[];
    }
  | { readonly what: 'end'; readonly txn: Txn };

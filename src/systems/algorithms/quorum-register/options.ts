import type { Nanos } from '../../../core/world/nanos.ts';

/** Replication settings for a register. Times are in nanoseconds. */
export interface QuorumOptions {
  readonly bugs: ReadonlySet<string>;
  /** The number of replicas per key (n). 0 means every node. */
  readonly replicas: number;
  /** The sizes of the read quorum (r) and the write quorum (w). 0 means a majority of the replicas. */
  readonly r: number;
  readonly w: number;
  /** Whether a read first writes its result back to w replicas, which makes the register atomic. */
  readonly writeBack: boolean;
  /** Whether an operation without a quorum after `patience` is rejected, or continues with the responses so far. */
  readonly tooFew: 'refuse' | 'go-on';
  /** How long an operation waits for a quorum. */
  readonly patience: Nanos;
  /** Retransmission interval for unanswered messages. */
  readonly resend: Nanos;
  /** Mean time between a node's gossip rounds. */
  readonly gossip: Nanos;
}

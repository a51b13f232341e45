import type { NodeId } from '../../../../core/faults/fault.ts';
import type { NodeContext } from '../../../../core/world/node-program.ts';
import type { OutputCommit } from '../output-commit.ts';
import type { Message } from './message.ts';

/** A strategy for disseminating messages with payload `P` to all nodes, in packets of type `K`. */
export interface Spread<P, K> {
  /** Disseminates a message that this node has just created and accepted. */
  broadcast(message: Message<P>): void;
  /** Restores a message from the log after a crash. */
  restore(message: Message<P>): void;
  onPacket(from: NodeId, packet: K): void;
  /** Called periodically. */
  onTick(): void;
}

/** The parts of the node that a `Spread` uses. */
export interface SpreadContext<P, K> {
  readonly context: NodeContext<K>;
  /** Holds outgoing packets back until the accepted messages are on disk. */
  readonly output: OutputCommit<K>;
  /** Called when a message reaches this node for the first time. */
  accept(message: Message<P>): void;
}

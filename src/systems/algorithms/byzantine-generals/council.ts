import type { NodeId } from '../../../core/faults/fault.ts';
import type { Order } from './order.ts';

/** One instance of agreement: a commander gives an order, the lieutenants relay it, and each one decides. */
export interface Council {
  readonly number: number;
  readonly commander: NodeId;
  /** All generals. */
  readonly generals: readonly NodeId[];
}

/** One lieutenant's state in a council. Messages are untrusted, because a traitor may send anything. */
export interface LieutenantState<M> {
  /** Handles a message received in `round` (counted from 0). Returns false if the message is ignored. */
  receive(from: NodeId, message: M, round: number): boolean;
  /** Returns the messages to send at the start of `round`. Not called for round 0. */
  messagesToSend(round: number): readonly (readonly [to: NodeId, message: M])[];
  decide(): Order;
}

/** A round-based algorithm for Byzantine agreement. */
export interface Algorithm<M> {
  /** The number of message rounds per council. */
  readonly rounds: number;
  /** The number of the council that a message belongs to. */
  councilOf(message: M): unknown;
  /** The commander's message to each lieutenant. */
  command(council: Council, order: Order): M;
  deliberation(council: Council, me: NodeId): LieutenantState<M>;
}

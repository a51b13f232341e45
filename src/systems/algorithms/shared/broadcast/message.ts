import type { NodeId } from '../../../../core/faults/fault.ts';

/** The payload of a message. Without a value it is a protocol message, which clients never see. */
export interface Payload {
  readonly value?: unknown;
}

/** A broadcast message, identified by its origin and its sequence number `n` (from 1). */
export interface Message<P> {
  readonly origin: NodeId;
  readonly n: number;
  readonly payload: P;
}

export function idOf({ origin, n }: Message<unknown>): string {
  return `${origin}.${n}`;
}

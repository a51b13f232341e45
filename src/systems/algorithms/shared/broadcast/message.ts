import type { NodeId } from '../../../../core/faults/fault.ts';

/** The payload of a message. One without a value is no client's: it is for the nodes alone. */
export interface Payload {
  readonly value?: unknown;
}

/** A message that is broadcast: the `n`th of its origin, from 1 on, and so unique. */
export interface Message<P> {
  readonly origin: NodeId;
  readonly n: number;
  readonly payload: P;
}

export function idOf({ origin, n }: Message<unknown>): string {
  return `${origin}.${n}`;
}

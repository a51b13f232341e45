import type { NodeId } from '../../../../core/faults/fault.ts';

/** An update, as its source replica receives it. */
export interface Update {
  readonly f: string;
  readonly key: string;
  readonly value: unknown;
  /** The source replica. Together with `number`, the update's sequence number there, it identifies the update. */
  readonly origin: NodeId;
  readonly number: number;
}

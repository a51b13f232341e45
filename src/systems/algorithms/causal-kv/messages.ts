import type { NodeId } from '../../../core/faults/fault.ts';
import type { Timestamp } from '../shared/timestamp.ts';
import type { Vector } from '../shared/vector.ts';

/** A write, as it is replicated. */
export interface Write {
  readonly key: string;
  readonly value: unknown;
  /** Orders the writes of one key: the origin's Lamport clock, with its name as tie-breaker. */
  readonly ts: Timestamp;
  /** The node that accepted the write. `number` is the write's sequence number there, from 1. */
  readonly origin: NodeId;
  readonly number: number;
  /** Versions that the client had read or written before. A replica applies them before this write. */
  readonly dependencies: Vector;
}

export type Message =
  | { readonly type: 'writes'; readonly writes: readonly Write[] }
  /** The sender's digest. The receiver responds with the missing writes, and also with its own digest if `answer` is true. */
  | { readonly type: 'digest'; readonly applied: Vector; readonly answer: boolean };

export interface Query {
  readonly f: string;
  readonly key: string;
  readonly value: unknown;
  /** The versions that the session has read or written. A replica must have all of them to serve the query. */
  readonly seen: Vector;
  /** For a write: the versions that a replica must apply before it. */
  readonly dependencies: Vector;
}

export type Reply =
  /** `seen`: the versions that this operation adds to the session's vector. */
  | { readonly type: 'ok'; readonly value: unknown; readonly seen: Vector }
  /** This replica lacks versions that the session has seen. The request had no effect. */
  | { readonly type: 'behind' };

import type { Nanos } from '../../../../core/world/nanos.ts';
import type { Operation } from '../state-machine.ts';
import type { Ballot } from '../synod/ballot.ts';

/** The decision for a slot of the log. */
export type Value =
  /** A no-op, which fills a gap (Lamport 2001, §3). */
  | { readonly type: 'noop' }
  /** A client request. `sequence` numbers that client's requests, so that retries can be detected. */
  | {
      readonly type: 'command';
      readonly client: string;
      readonly sequence: number;
      readonly operation: Operation;
    };

/** A proposal that an acceptor has accepted for a slot. Immutable. */
export interface Accepted {
  readonly slot: number;
  /** The ballot in which the value was proposed. */
  readonly ballot: Ballot;
  readonly value: Value;
  /** Whether the value is known to be chosen. */
  readonly chosen: boolean;
}

/** Phase 1a for every slot from `from` on (Lamport 2001, §3). */
export interface Prepare {
  readonly type: 'prepare';
  readonly ballot: Ballot;
  readonly from: number;
}

/** Phase 1b: a promise, with every proposal that the sender has accepted in the prepared slots. */
export interface Promised {
  readonly type: 'promise';
  readonly ballot: Ballot;
  readonly accepted: readonly Accepted[];
}

/** Phase 2a for zero or more slots. A message without proposals is a heartbeat. */
export interface Accept {
  readonly type: 'accept';
  readonly ballot: Ballot;
  readonly proposals: readonly { readonly slot: number; readonly value: Value }[];
  /** The sender knows that every slot up to this one is chosen. */
  readonly chosen: number;
  /** The send time, by the leader's clock. */
  readonly sentAt: Nanos;
}

/** Phase 2b. `sentAt` is copied from the `Accept`. */
export interface AcceptedAnswer {
  readonly type: 'accepted';
  readonly ballot: Ballot;
  readonly slots: readonly number[];
  readonly sentAt: Nanos;
}

/** Rejects `ballot`, because the sender has promised a higher ballot. */
export interface Refused {
  readonly type: 'refused';
  readonly ballot: Ballot;
  readonly promised: Ballot;
}

/** Requests the chosen values, starting at slot `from`. */
export interface Lacks {
  readonly type: 'lacks';
  readonly from: number;
}

export interface Chosen {
  readonly type: 'chosen';
  readonly values: readonly Accepted[];
}

export type Message = Prepare | Promised | Accept | AcceptedAnswer | Refused | Lacks | Chosen;

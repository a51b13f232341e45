import type { NodeId } from '../../../core/faults/fault.ts';
import type { Operation } from '../shared/state-machine.ts';

/** The content of a log entry. */
export type Body =
  /** A no-op: the first entry of a leader's term (Ongaro 2014, §6.4). */
  | { readonly type: 'noop' }
  /** A new membership. It takes effect as soon as the entry is in a node's log, even if uncommitted (§4.1). */
  | { readonly type: 'members'; readonly voters: readonly NodeId[] }
  /** A client request. `sequence` numbers that client's requests, so that retries can be detected (§6.3). */
  | {
      readonly type: 'command';
      readonly client: string;
      readonly sequence: number;
      readonly operation: Operation;
    };

/** One entry of the replicated log. It is immutable, because simulated nodes share the object. */
export interface Entry {
  readonly index: number;
  readonly term: number;
  readonly body: Body;
}

export const NOOP: Body = { type: 'noop' };

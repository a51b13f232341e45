import type { NodeId } from '../../../core/faults/fault.ts';
import type { Completion } from '../../../core/world/client.ts';
import type { RequestId } from '../../../core/world/node-program.ts';
import type { Query } from '../shared/request-client.ts';
import { NO_VERSION, type Version } from '../shared/versions.ts';

/** A client operation in progress. */
export interface Operation {
  /** Unique id, which also identifies the operation's proposal in consensus. */
  readonly id: string;
  readonly request: RequestId;
  readonly key: string;
  readonly query: Query;
  /** `query`: read the latest version from a majority. `decide`: agree on the next one. `store`: write to a majority. */
  phase: 'query' | 'decide' | 'store';
  /** Nodes that have answered in this phase. */
  answered: Set<NodeId>;
  /** The latest version seen so far. */
  version: Version;
  /** The response to send to the client once a majority has stored `version`. */
  outcome: Completion | null;
  retries: number;
}

export function newOperation(request: RequestId, query: Query): Operation {
  return {
    id: `${request.client}.${request.id}`,
    request,
    key: String(query.key),
    query,
    phase: 'query',
    answered: new Set(),
    version: NO_VERSION,
    outcome: null,
    retries: 0,
  };
}

/** The next step of an operation, given the current value: complete with `outcome`, or propose the value `next`. */
export type Step = { readonly outcome: Completion } | { readonly next: unknown };

export function stepFrom({ query: { f, value } }: Operation, current: unknown): Step {
  if (f === 'read') return { outcome: { type: 'ok', value: current } };
  if (f === 'write') return { next: value };
  const [from, to] = value as readonly [unknown, unknown];
  return current === from ? { next: to } : { outcome: { type: 'fail', error: 'mismatch' } };
}

import type { NodeId } from '../../../core/faults/fault.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { RequestId } from '../../../core/world/node-program.ts';
import type { Query } from '../shared/request-client.ts';
import type { Timestamp } from '../shared/timestamp.ts';
import { type KeyedVersion, NO_VERSION } from '../shared/versions.ts';

/** A read, write or deletion in progress at its coordinator. */
export interface Operation {
  readonly id: string;
  readonly request: RequestId;
  readonly key: string;
  /** The value to write, or null for a read. */
  readonly write: { readonly value: unknown } | null;
  /** The start time, by the coordinator's monotonic clock. */
  readonly began: Nanos;
  /** `query` finds the latest version, and `store` then writes a version. */
  phase: 'query' | 'store';
  /** The replicas that the current phase contacts. */
  asked: readonly NodeId[];
  /** The replicas that have responded in this phase. In the query phase, each maps to the timestamp that it reported. */
  answered: Map<NodeId, Timestamp>;
  /** In the query phase, the latest version seen so far. In the store phase, the version being stored. */
  version: KeyedVersion;
}

/** Creates an operation. Its id comes from the request id, so it is unique even across restarts. */
export function newOperation(
  request: RequestId,
  query: Query,
  asked: readonly NodeId[],
  began: Nanos,
): Operation {
  const key = String(query.key);
  return {
    id: `${request.client}.${request.id}`,
    request,
    key,
    // A deletion writes a tombstone: a null value with an ordinary timestamp.
    write: query.f === 'read' ? null : { value: query.f === 'delete' ? null : query.value },
    began,
    phase: 'query',
    asked,
    answered: new Map(),
    version: { key, ...NO_VERSION },
  };
}

import type { Key, Rejection } from '../../../histories/op.ts';
import type { NodeId } from '../faults/fault.ts';

/** An operation for a client to perform. */
export interface Invocation {
  /** The function, such as `read`, `write` or `cas`. */
  readonly f: string;
  /** The argument. */
  readonly value: unknown;
  /** The key that the operation acts on, if there are several independent objects. */
  readonly key?: Key | undefined;
  /** With the guarantee `sessions-across-nodes`: the last session token that this process returned, if any. */
  readonly session?: unknown;
  /**
   * For the clients of servers: aborts when the operation times out. Pass it to `fetch`, or the request keeps running and another client
   * may inherit its connection. The property is not enumerable.
   */
  readonly signal?: AbortSignal | undefined;
}

/** Outcome of an operation; `value` defaults to the invocation's. */
export interface Completion {
  /**
   * `ok`: took effect. `fail`: definitely had no effect. `info`: indeterminate, so the process is retired.
   */
  readonly type: 'ok' | 'fail' | 'info';
  /** The result of the operation. */
  readonly value?: unknown;
  /** A short error code, for `fail` and `info`. */
  readonly error?: string | undefined;
  /**
   * For `fail`: declares that a working system gives this error, and why. Otherwise an error counts as an outage, unless the
   * workload defines it, as `register` defines `mismatch`.
   */
  readonly rejection?: Rejection | undefined;
  /** The node that responded, if it is not the node that the client was opened for. */
  readonly node?: NodeId | undefined;
  /** With the guarantee `sessions-across-nodes`: a new session token, as JSON data. Null keeps the previous token. */
  readonly session?: unknown;
}

/** One process's connection to the system under test. */
export interface Client {
  /** Connects to a node. */
  open(node: NodeId): Promise<void>;
  /**
   * Performs an operation. Return `info` for an error that cannot be classified; a rejection also counts as
   * `info`.
   */
  invoke(operation: Invocation): Promise<Completion>;
  /** Closes the connection. */
  close(): Promise<void>;
}

/** A connection error caused by a dead process at the other end. */
export class ConnectionError extends Error {
  override readonly name = 'ConnectionError';
  /** `refused`: the request certainly never arrived. `reset`: it may have taken effect. */
  readonly code: 'refused' | 'reset';

  constructor(code: 'refused' | 'reset', node: NodeId) {
    super(`connection to ${node} ${code}`);
    this.code = code;
  }
}

import {
  type Client,
  type Completion,
  ConnectionError,
  type Invocation,
} from '../../../core/world/client.ts';
import type { ClientContext } from '../../../core/world/system.ts';

/** The request that `requestClient` sends to a node: the unchanged invocation. */
export interface Query {
  readonly f: string;
  readonly key?: string | number | undefined;
  readonly value: unknown;
  /** The session token, if the system declares `sessions-across-nodes`. */
  readonly session?: unknown;
}

/**
 * Creates a client that sends each operation to its node as a `Query` and uses the response as the
 * completion. A read without a response is `fail`. Any other such operation is `info`, unless the connection
 * was refused.
 */
export function requestClient(context: ClientContext): Client {
  let node = '';
  return {
    async open(to) {
      node = to;
    },
    async invoke({ f, key, value, session }: Invocation): Promise<Completion> {
      const query: Query = session === undefined ? { f, key, value } : { f, key, value, session };
      try {
        return (await context.request(node, query)) as Completion;
      } catch (error) {
        if (!(error instanceof ConnectionError)) throw error;
        const hadNoEffect = error.code === 'refused' || f === 'read';
        return { type: hadNoEffect ? 'fail' : 'info', error: error.code };
      }
    },
    async close() {},
  };
}

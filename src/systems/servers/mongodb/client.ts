import { type Attempt, ServerClient } from '../shared/server-client.ts';
import {
  CONNECTION_ERRORS,
  type Completion,
  type Invocation,
  type KnownError,
  type ServerClientContext,
} from '../toolkit.ts';
import { connectToPrimary } from './commands.ts';
import { MongoError } from './errors.ts';
import { Operations } from './operations.ts';
import type { Settings } from './parameters.ts';
import { Session } from './session.ts';
import { entryPoints } from './topology.ts';

/** Names of network errors. None is definite by itself, because it may have ended a retry. */
const ERRORS: readonly KnownError[] = [
  { match: 'no server accepts writes', name: 'no-primary', definite: false },
  { match: 'no reply in time', name: 'no-reply', definite: false },
  { match: 'the connection was closed', name: 'connection-closed', definite: false },
  ...CONNECTION_ERRORS.map((known) => ({ ...known, definite: false })),
];

/** Times in ms. */
const RETRY_DELAY = 250;
const LONGEST_REQUEST = 60_000;

/** One session, with the primary or a mongos. It prefers the server on its own node. */
export class MongoClient extends ServerClient {
  private readonly session: Session;
  private readonly operations: Operations;

  constructor(context: ServerClientContext, settings: Settings, workload: string) {
    super(context, ERRORS);
    this.session = new Session({
      connect: () => connectToPrimary(entryPoints(settings.topology, context.nodes, this.node)),
      // Leaves time for a retry before the operation times out.
      timeout: Math.min(LONGEST_REQUEST, Math.ceil((0.4 * context.timeout) / 1e6)),
      retryDelay: RETRY_DELAY,
    });
    this.operations = new Operations(this.session, settings, workload);
  }

  async close(): Promise<void> {
    this.session.close();
  }

  protected async perform(operation: Invocation, attempt: Attempt): Promise<Completion> {
    try {
      return await this.operations.perform(operation, attempt);
    } catch (error) {
      if (!(error instanceof MongoError)) throw error;
      return { type: attempt.changes ? 'info' : 'fail', error: error.codeName };
    }
  }
}

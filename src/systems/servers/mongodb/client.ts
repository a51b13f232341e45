import { type Attempt, ServerClient } from '../shared/server-client.ts';
import {
  CONNECTION_ERRORS,
  type Completion,
  type Invocation,
  type KnownError,
  logScale,
  MILLISECOND,
  type RandomStream,
  type ServerClientContext,
} from '../toolkit.ts';
import { connectToPrimary } from './commands.ts';
import { MongoError } from './errors.ts';
import { Operations } from './operations.ts';
import type { Settings } from './parameters.ts';
import { Session } from './session.ts';
import { entryPoints } from './topology.ts';

/** Network errors. None is definite, because the error may have ended a retry after an earlier attempt took effect. */
const ERRORS: readonly KnownError[] = [
  { match: 'no server accepts writes', name: 'no-primary', definite: false },
  { match: 'no reply in time', name: 'no-reply', definite: false },
  { match: 'the connection was closed', name: 'connection-closed', definite: false },
  ...CONNECTION_ERRORS.map((entry) => ({ ...entry, definite: false })),
];

/** The pause between retries and the upper limit on a request's timeout, in ms. */
const RETRY_DELAY = 250;
const MAX_REQUEST_TIMEOUT = 60_000;

/** With `think-time`, the probability of a pause before a statement, and the ratio of the longest pause to the shortest. */
const THINK_PROBABILITY = 1 / 16;
const THINK_RANGE = 32;

/** A client with one session, connected to the primary or a mongos. It prefers the server on its own node. */
export class MongoClient extends ServerClient {
  private readonly session: Session;
  private readonly operations: Operations;

  constructor(context: ServerClientContext, settings: Settings, workload: string) {
    super(context, ERRORS);
    this.session = new Session({
      connect: () => connectToPrimary(entryPoints(settings.topology, context.nodes, this.node)),
      // Use 40% of the operation timeout per request, which leaves time for a retry.
      timeout: Math.min(MAX_REQUEST_TIMEOUT, Math.ceil((0.4 * context.timeout) / 1e6)),
      retryDelay: RETRY_DELAY,
      thinkTime: () => drawThinkTime(context.random, settings['think-time'] / MILLISECOND),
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

/** Draws a pause of up to `longest` ms. It is usually 0. */
function drawThinkTime(random: RandomStream, longest: number): number {
  if (longest < 1 || !random.chance(THINK_PROBABILITY)) return 0;
  return logScale(random, Math.ceil(longest / THINK_RANGE), Math.ceil(longest));
}

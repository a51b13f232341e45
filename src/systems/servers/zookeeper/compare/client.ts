import { type Attempt, ServerClient } from '../../shared/server-client.ts';
import {
  CONNECTION_ERRORS,
  type Completion,
  type Invocation,
  type KnownError,
  type ServerClientContext,
} from '../../toolkit.ts';
import type { Session, ZooKeeperConnection } from '../connection.ts';
import { awaitCleanup } from './expiry.ts';
import { perform, type Reply } from './operations.ts';
import { isRead, type ZooKeeperRequest } from './requests.ts';
import { credentialsOf, openSession } from './sessions.ts';

/** No error is definite once a write has been sent, because the error may belong to the end of the session that follows it. */
const ERRORS: readonly KnownError[] = [
  { match: 'no session', name: 'no-session', definite: false },
  { match: 'the connection was closed', name: 'connection-closed', definite: false },
  ...CONNECTION_ERRORS,
];

/** The commands whose responses depend on the watches of a connection. */
const VOLATILE = ['checkWatches', 'removeWatches'];

/**
 * Sends each request in a session of its user. Reads are current although the server serves them locally: it has applied all earlier
 * writes when it grants a session, and each later write before it responds to it.
 */
export class RequestClient extends ServerClient {
  private readonly connections = new Map<string | undefined, ZooKeeperConnection>();
  /** The sessions of all clients with a write that has had no response. */
  private readonly unanswered: Set<Session>;
  private isClosed = false;

  constructor(context: ServerClientContext, unanswered: Set<Session>) {
    super(context, ERRORS);
    this.unanswered = unanswered;
  }

  async close(): Promise<void> {
    this.isClosed = true;
    this.disconnectAll();
  }

  protected async perform({ value }: Invocation, attempt: Attempt): Promise<Completion> {
    const request = value as ZooKeeperRequest;
    try {
      const reply = await this.send(request, attempt);
      if (!VOLATILE.includes(request.command)) return { type: 'ok', value: reply };
      return {
        type: 'ok',
        value: reply.error === undefined ? { _volatile: reply } : { _error: reply.error },
      };
    } catch (error) {
      // A server that loses its leader closes all connections.
      this.disconnectAll();
      throw error;
    }
  }

  private async send(request: ZooKeeperRequest, attempt: Attempt): Promise<Reply> {
    const { command, user } = request;
    if (command === 'createSession') this.disconnect(user);
    const connection = await this.connectionOf(user);
    if (command === 'createSession') return {};
    if (request.awaitsCleanup) await awaitCleanup(connection);
    attempt.changes = !isRead(command);
    if (attempt.changes) this.unanswered.add(connection.session);
    // The server supports `check` only as a part of `multi`.
    const operation = command === 'check' ? { command: 'multi', operations: [request] } : request;
    const reply = await perform(connection, { ...operation, credentials: credentialsOf(user ?? '') });
    if (request.closesSession) await perform(connection, { command: 'closeSession' });
    this.unanswered.delete(connection.session);
    // An older server closes the connection after an operation that it does not know.
    if (request.closesSession || command === 'closeSession' || reply.error === 'Unimplemented')
      this.disconnect(user);
    return reply;
  }

  private async connectionOf(user: string | undefined): Promise<ZooKeeperConnection> {
    const connection = this.connections.get(user) ?? (await openSession(this.node, user));
    this.connections.set(user, connection);
    if (this.isClosed) throw new Error('the client was closed meanwhile');
    return connection;
  }

  private disconnect(user: string | undefined): void {
    this.connections.get(user)?.close();
    this.connections.delete(user);
  }

  private disconnectAll(): void {
    for (const user of this.connections.keys()) this.disconnect(user);
  }
}

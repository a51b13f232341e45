import type { Connection } from 'mariadb';
import { ConnectedClient } from '../shared/connected-client.ts';
import { ERRORS } from '../shared/mysql/errors.ts';
import type { Attempt } from '../shared/server-client.ts';
import type { Completion, Invocation, ServerClientContext } from '../toolkit.ts';
import { commit } from './commit.ts';
import { connect, DATABASE } from './connection.ts';
import { perform } from './operations.ts';
import type { Settings } from './parameters.ts';

export interface ClientOptions {
  readonly settings: Settings;
  /** The workload that the client serves. */
  readonly workload: string;
}

/** Runs each operation as one transaction, on a connection to one server. An error closes the connection. */
export class GaleraClient extends ConnectedClient<Connection> {
  private readonly options: ClientOptions;

  constructor(context: ServerClientContext, options: ClientOptions) {
    super(context, ERRORS);
    this.options = options;
  }

  protected async connect(): Promise<Connection> {
    const { isolation, 'sync-wait': syncWait } = this.options.settings;
    const connection = await connect(this.node, DATABASE);
    await connection.query(
      `SET SESSION TRANSACTION ISOLATION LEVEL ${isolation.replace('-', ' ').toUpperCase()}`,
    );
    await connection.query(`SET SESSION wsrep_sync_wait = ${syncWait ? 15 : 0}`);
    return connection;
  }

  protected disconnect(connection: Connection): void {
    // Close with `end()`: while a query is pending, `destroy()` sends KILL, and throws an uncaught error if Galera rejects it.
    connection.end().catch(() => {});
  }

  protected async performOn(
    connection: Connection,
    operation: Invocation,
    attempt: Attempt,
  ): Promise<Completion> {
    await connection.query('START TRANSACTION');
    const completion = await perform(connection, this.options.workload, operation);
    // Until the commit is sent, the transaction cannot have taken effect.
    attempt.changes = operation.f !== 'read';
    await commit(connection, (sql) => connection.query(sql));
    return completion;
  }
}

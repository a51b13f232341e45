import { setTimeout as sleep } from 'node:timers/promises';
import type { Client as Connection } from 'pg';
import { ConnectedClient } from '../shared/connected-client.ts';
import type { Attempt } from '../shared/server-client.ts';
import type { Login } from '../shared/sql/login.ts';
import type { Completion, Invocation, NodeSite, ServerClientContext } from '../toolkit.ts';
import { connect } from './connection.ts';
import { ERRORS } from './errors.ts';
import { perform } from './operations.ts';
import type { Settings } from './parameters.ts';

/** The pause after a failed connection (ms). A server that is starting up forks a process for each attempt. */
const RECONNECT_DELAY = 250;

/** Where a client that came to this node finds the server that takes writes. */
export type FindPrimary = (node: NodeSite) => Promise<string>;

export interface ClientOptions {
  readonly isolation: Settings['isolation'];
  /** The workload whose operations it is asked for. */
  readonly workload: string;
  readonly login?: Login | undefined;
}

/** One transaction for each operation, on one connection. */
export class PostgresClient extends ConnectedClient<Connection> {
  private readonly workload: string;
  private readonly begin: string;
  private readonly primary: FindPrimary;
  private readonly login: Login | undefined;

  constructor(
    context: ServerClientContext,
    { isolation, workload, login }: ClientOptions,
    primary: FindPrimary,
  ) {
    super(context, ERRORS);
    this.workload = workload;
    // A standby refuses to write. Without that word it would answer reads, with what is old.
    this.begin = `BEGIN ISOLATION LEVEL ${isolation.replace('-', ' ').toUpperCase()} READ WRITE`;
    this.primary = primary;
    this.login = login;
  }

  protected async connect(): Promise<Connection> {
    try {
      return await connect(await this.primary(this.node), this.login);
    } catch (error) {
      if (!this.context.legacyClients) await sleep(RECONNECT_DELAY);
      throw error;
    }
  }

  protected disconnect(connection: Connection): void {
    connection.end().catch(() => {});
  }

  /** A conflict ends only the transaction. Each new connection makes the server start a process. */
  protected override survives(error: unknown): boolean {
    const { code } = error as { code?: string };
    return !this.context.legacyClients && (code === '40001' || code === '40P01');
  }

  protected async performOn(
    connection: Connection,
    operation: Invocation,
    attempt: Attempt,
  ): Promise<Completion> {
    await connection.query(this.begin);
    const done = await perform(connection, this.workload, operation).catch(async (error) => {
      if (this.survives(error)) await connection.query('ROLLBACK');
      throw error;
    });
    if (done.type === 'fail') {
      await connection.query('ROLLBACK');
      return done;
    }
    // Before its commit is asked for, nothing of a transaction lasts.
    attempt.changes = operation.f !== 'read';
    await connection.query('COMMIT');
    return done;
  }
}

import { setTimeout as sleep } from 'node:timers/promises';
import type { Client as Connection } from 'pg';
import { ConnectedClient } from '../shared/connected-client.ts';
import type { Attempt } from '../shared/server-client.ts';
import type { Login } from '../shared/sql/login.ts';
import type { Completion, Invocation, NodeLocation, ServerClientContext } from '../toolkit.ts';
import { connect } from './connection.ts';
import { ERRORS } from './errors.ts';
import { perform } from './operations.ts';
import type { Settings } from './parameters.ts';

/**
 * The pause after a failed connection attempt, in ms. It limits the load on a starting server, which forks a process
 * per attempt.
 */
const RECONNECT_DELAY = 250;

/** Returns the address of the server to which a client of `node` must send its writes. */
type FindPrimary = (node: NodeLocation) => Promise<string>;

export interface ClientOptions {
  readonly isolation: Settings['isolation'];
  /** The name of the workload that the client runs. */
  readonly workload: string;
  readonly login?: Login | undefined;
}

/** Runs each operation as one transaction, on one connection. */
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
    // READ WRITE makes a standby reject the transaction. Otherwise the standby would serve stale reads.
    this.begin = `BEGIN ISOLATION LEVEL ${isolation.replace('-', ' ').toUpperCase()} READ WRITE`;
    this.primary = primary;
    this.login = login;
  }

  protected async connect(): Promise<Connection> {
    try {
      return await connect(await this.primary(this.node), this.login);
    } catch (error) {
      await sleep(RECONNECT_DELAY);
      throw error;
    }
  }

  protected disconnect(connection: Connection): void {
    connection.end().catch(() => {});
  }

  /**
   * Keeps the connection after a serialization failure or deadlock, because each new connection makes the server fork a
   * process.
   */
  protected override survives(error: unknown): boolean {
    const { code } = error as { code?: string };
    return code === '40001' || code === '40P01';
  }

  protected async performOn(
    connection: Connection,
    operation: Invocation,
    attempt: Attempt,
  ): Promise<Completion> {
    await connection.query(this.begin);
    const completion = await perform(connection, this.workload, operation).catch(async (error) => {
      if (this.survives(error)) await connection.query('ROLLBACK');
      throw error;
    });
    if (completion.type === 'fail') {
      await connection.query('ROLLBACK');
      return completion;
    }
    // Until the commit is sent, the transaction cannot have taken effect.
    attempt.changes = operation.f !== 'read';
    await connection.query('COMMIT');
    return completion;
  }
}

import { setTimeout as sleep } from 'node:timers/promises';
import type { Completion, Invocation, KnownError, NodeLocation, ServerClientContext } from '../../toolkit.ts';
import { type Attempt, ServerClient } from '../server-client.ts';
import { WRITE_CONFLICT } from './appends.ts';
import type { Dialect } from './dialects.ts';
import { runAll, type SqlSession } from './session.ts';
import { isWrite, performSteps, readsLatest, type Step } from './steps.ts';

/** The kind of a transaction. `replica` is a read-only transaction on a replica; `latest` must not be stale. */
export type Access = 'write' | 'read' | 'replica' | 'latest';

/** Adapts the workload `sql` to one database. */
export interface SqlDriver {
  readonly dialect: Dialect;
  readonly errors: readonly KnownError[];
  /** Connects a client of this node to a server that accepts writes. */
  connect(node: NodeLocation): Promise<SqlSession>;
  /** Connects to the node's own replica. If present, read-only transactions run there. */
  readonly connectToReplica?: ((node: NodeLocation) => Promise<SqlSession>) | undefined;
  /** The statements that start a transaction. */
  begin(access: Access): readonly string[];
  /** Default: runs COMMIT. */
  commit?(session: SqlSession): Promise<void>;
}

/** Names of errors after which a ROLLBACK makes the connection usable again. */
const CONFLICTS: ReadonlySet<string | undefined> = new Set([
  'serialization-failure',
  'deadlock',
  'lock-timeout',
  'record-changed',
  'busy',
  WRITE_CONFLICT,
]);

/** The pause after a failed connection attempt, in ms. It limits the load on a server that is starting up. */
const RECONNECT_DELAY = 250;

/** The client for the `sql` workload. Each operation is one transaction, which is never retried. */
export class SqlClient extends ServerClient {
  private readonly driver: SqlDriver;
  /** The open sessions: key true for the replica, and false for the server that accepts writes. */
  private readonly sessions = new Map<boolean, SqlSession>();
  private isClosed = false;

  constructor(context: ServerClientContext, driver: SqlDriver) {
    super(context, driver.errors);
    this.driver = driver;
  }

  async close(): Promise<void> {
    this.isClosed = true;
    this.disconnect(false);
    this.disconnect(true);
  }

  protected async perform({ f, value }: Invocation, attempt: Attempt): Promise<Completion> {
    if (f !== 'txn') throw new Error(`the workload sql has no operation ${f}`);
    const steps = value as readonly Step[];
    const access = this.accessOf(steps);
    const onReplica = access === 'replica';
    const session = await this.session(onReplica);
    try {
      await runAll(session, this.driver.begin(access));
      const results = await performSteps(session, this.driver.dialect, steps);
      // A transaction that fails before its COMMIT has no effect.
      attempt.changes = access === 'write';
      await (this.driver.commit?.(session) ?? session.query('COMMIT'));
      return { type: 'ok', value: results, node: session.node };
    } catch (error) {
      if (CONFLICTS.has(this.completionOf(error, attempt).error))
        await session.query('ROLLBACK').catch(() => this.disconnect(onReplica));
      else this.disconnect(onReplica);
      throw error;
    }
  }

  private accessOf(steps: readonly Step[]): Access {
    if (steps.some(isWrite)) return 'write';
    if (steps.some(readsLatest)) return 'latest';
    return this.driver.connectToReplica === undefined ? 'read' : 'replica';
  }

  private async session(onReplica: boolean): Promise<SqlSession> {
    const cached = this.sessions.get(onReplica);
    if (cached !== undefined) return cached;
    const { driver, node } = this;
    const connecting = onReplica ? driver.connectToReplica!(node) : driver.connect(node);
    const session = await connecting.catch(async (error: unknown) => {
      await sleep(RECONNECT_DELAY);
      throw error;
    });
    if (this.isClosed) {
      session.close();
      throw new Error('the client was closed while it connected');
    }
    this.sessions.set(onReplica, session);
    return session;
  }

  private disconnect(onReplica: boolean): void {
    this.sessions.get(onReplica)?.close();
    this.sessions.delete(onReplica);
  }
}

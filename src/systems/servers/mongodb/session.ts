import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Attempt } from '../shared/server-client.ts';
import type { Completion } from '../toolkit.ts';
import { type Document, type Timestamp, uuid } from './bson.ts';
import type { Run } from './commands.ts';
import type { Connection } from './connection.ts';
import { CODES, errorIn, hasCode, isRetryable, isTransient, provesAbort } from './errors.ts';

/** Maximum attempts for a write or commit whose outcome is unknown. Together they outlast an election. */
const MAX_TRIES = 30;

/** Maximum attempts for a transaction that transient errors keep aborting. */
const MAX_TRANSACTION_TRIES = 3;

/** The write concern of a retried commit. A weaker write concern could confirm a commit that is later rolled back. */
const RETRIED_COMMIT = { w: 'majority', wtimeout: 10_000 };

export interface SessionOptions {
  /** Connects to a primary or a mongos. */
  connect(): Promise<Connection>;
  /** Time limit of one request, in ms. */
  readonly timeout: number;
  /** Pause before a retry, in ms. */
  readonly retryDelay: number;
  /** Draws the pause before each statement of a transaction except the first, in ms. Default: none. */
  thinkTime?(): number;
}

export interface Transaction {
  readonly readConcern: string;
  readonly writeConcern: Document;
  readonly isReadOnly: boolean;
  /** Runs the statements; may be called again after an abort. Any result but `ok` aborts the transaction. */
  body(run: Run): Promise<Completion>;
}

/**
 * A causally consistent session with retryable writes and transactions, following MongoDB's driver specifications. The
 * session keeps `Attempt.changes` true exactly while a sent command may take effect, so that flag alone decides whether
 * an error is definite.
 */
export class Session {
  private readonly options: SessionOptions;
  private readonly lsid = { id: uuid(randomUUID()) };
  private txnNumber = 0n;
  private connection: Connection | null = null;
  private isClosed = false;
  /** The latest cluster time and operation time in any reply. */
  private clusterTime: { readonly clusterTime: Timestamp } | undefined;
  private operationTime: Timestamp | undefined;
  /** Lets another mongos find the outcome of the current transaction. */
  private recoveryToken: unknown;

  constructor(options: SessionOptions) {
    this.options = options;
  }

  close(): void {
    this.isClosed = true;
    this.connection?.close();
  }

  /** Runs a command once, outside any transaction. */
  readonly run: Run = async (database, command) => this.send(await this.connected(), database, command);

  /**
   * Runs a retryable write of one document. Resolves with false if it definitely had no effect, because no document
   * matched or the key exists.
   */
  async write(database: string, command: Document, attempt: Attempt): Promise<boolean> {
    const retryable = { ...command, lsid: this.lsid, txnNumber: ++this.txnNumber };
    const connection = await this.connected();
    attempt.changes = true;
    try {
      const { n } = await this.send(connection, database, retryable);
      attempt.changes = Number(n) > 0;
    } catch (error) {
      if (hasCode(error, CODES.DuplicateKey)) attempt.changes = false;
      else await this.retryWrite(database, retryable, error);
    }
    return attempt.changes;
  }

  /** Runs a transaction, and runs it again if it was aborted by a transient error. */
  async transact(transaction: Transaction, attempt: Attempt): Promise<Completion> {
    for (let tries = 1; ; tries++) {
      try {
        return await this.transactOnce(transaction, attempt);
      } catch (error) {
        if (attempt.changes || !isTransient(error) || tries === MAX_TRANSACTION_TRIES) throw error;
      }
    }
  }

  /** Retries a write. Resolves once the server confirms that it took effect, and otherwise rejects with `firstError`. */
  private async retryWrite(database: string, command: Document, firstError: unknown): Promise<void> {
    let lastError = firstError;
    for (let tries = 1; tries < MAX_TRIES && isRetryable(lastError) && !this.isClosed; tries++) {
      await sleep(this.options.retryDelay);
      try {
        const { n } = await this.run(database, command);
        if (Number(n) > 0) return;
        // The outcome stays unknown: the server does not record a write that matched nothing, so a delayed earlier try
        // may still take effect.
        break;
      } catch (error) {
        lastError = error;
      }
    }
    throw firstError;
  }

  private async transactOnce(transaction: Transaction, attempt: Attempt): Promise<Completion> {
    const fields = { lsid: this.lsid, txnNumber: ++this.txnNumber, autocommit: false };
    // All statements must reach the same mongos.
    const connection = await this.connected();
    this.recoveryToken = undefined;
    let start: Document = {
      startTransaction: true,
      readConcern: { level: transaction.readConcern, afterClusterTime: this.operationTime },
    };
    const run: Run = (database, command) => {
      const statement = { ...command, ...fields, ...start };
      const pause = start.startTransaction ? 0 : (this.options.thinkTime?.() ?? 0);
      start = {};
      const send = () => this.send(connection, database, statement);
      return pause > 0 ? sleep(pause).then(send) : send();
    };
    // A transaction that is never committed has no effect. Aborting it only releases its locks sooner.
    const abort = (): Promise<unknown> =>
      this.send(connection, 'admin', { abortTransaction: 1, ...fields }).catch(() => null);
    const completion = await transaction.body(run).catch(async (error: unknown): Promise<never> => {
      await abort();
      throw error;
    });
    if (completion.type === 'ok') await this.commit(fields, transaction, attempt);
    else await abort();
    return completion;
  }

  /**
   * Commits, and retries while the outcome is unknown. A read-only transaction commits too, because only that
   * guarantees its reads.
   */
  private async commit(fields: Document, transaction: Transaction, attempt: Attempt): Promise<void> {
    attempt.changes = !transaction.isReadOnly;
    for (let tries = 1; ; tries++) {
      const writeConcern = tries === 1 ? transaction.writeConcern : RETRIED_COMMIT;
      try {
        const { recoveryToken } = this;
        await this.run('admin', { commitTransaction: 1, ...fields, writeConcern, recoveryToken });
        return;
      } catch (error) {
        if (provesAbort(error)) attempt.changes = false;
        if (!attempt.changes || tries === MAX_TRIES || this.isClosed) throw error;
      }
      await sleep(this.options.retryDelay);
    }
  }

  private async send(connection: Connection, database: string, command: Document): Promise<Document> {
    const withClusterTime = { ...command, $clusterTime: this.clusterTime };
    const reply = await connection.request(database, withClusterTime, this.options.timeout);
    this.updateFromReply(reply);
    const error = errorIn(reply);
    if (error === null) return reply;
    // The server may no longer be the primary, so reconnect for the next command.
    if (isRetryable(error)) connection.close();
    throw error;
  }

  private updateFromReply(reply: Document): void {
    const gossip = reply.$clusterTime as { readonly clusterTime: Timestamp } | undefined;
    const operationTime = reply.operationTime as Timestamp | undefined;
    if (isLater(gossip?.clusterTime, this.clusterTime?.clusterTime)) this.clusterTime = gossip;
    // Only advance the operation time along with a cluster time: a server rejects an `afterClusterTime` beyond its
    // known cluster time.
    if (gossip !== undefined && isLater(operationTime, this.operationTime))
      this.operationTime = operationTime;
    this.recoveryToken = reply.recoveryToken ?? this.recoveryToken;
  }

  private async connected(): Promise<Connection> {
    if (!this.isClosed && this.connection?.isOpen !== true) this.connection = await this.options.connect();
    if (this.connection !== null && !this.isClosed) return this.connection;
    this.connection?.close();
    throw new Error('the connection was closed');
  }
}

function isLater(time: Timestamp | undefined, than: Timestamp | undefined): boolean {
  return (time?.value ?? 0n) > (than?.value ?? 0n);
}

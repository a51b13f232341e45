// PostgreSQL compiled to WebAssembly, as a server on port 5432. This program runs on a simulated machine. With the
// argument `init`, it only initializes a new database.
import { createRequire } from 'node:module';
import { join } from 'node:path';
import type { DatabaseReports } from './transactions/database-watch.ts';

/** The part of `@electric-sql/pglite` that this program uses. */
interface Database {
  isInTransaction(): boolean;
  execProtocolRawStream(message: Uint8Array, options: unknown): Promise<unknown>;
  exec(sql: string): Promise<unknown>;
  close(): Promise<void>;
}

/** The part of `@electric-sql/pglite-socket` that this program uses. */
interface Server {
  start(): Promise<void>;
  getStats(): { readonly queuedQueries: number };
  readonly queryQueue: {
    enqueue(client: number, message: Uint8Array, onData: (data: Uint8Array) => void): Promise<number>;
    clearQueueForHandler(client: number): void;
  };
}

/**
 * The types of messages that clients send in groups: Parse, Bind, Describe, Execute, Close, Flush, and the parts of a
 * COPY.
 */
const PARTS = new Set('PBDECHdcf');

/** In a Describe or Close message, selects a prepared statement rather than a portal. */
const STATEMENT = 'S'.charCodeAt(0);

/** PostgreSQL's flag that disables fsync. The package sets it by default, so a power loss would lose committed data. */
const NO_SYNCS = '-F';

/** The ReadyForQuery message with the status idle, which ends a response to a client without an open transaction. */
const READY = 'Z\0\0\0\x05I';

const require = createRequire(join(process.cwd(), 'test'));
const { PGlite } = require('@electric-sql/pglite');

const startParams = PGlite.defaultStartParams.filter((one: string) => one !== NO_SYNCS);
const db: Database = await PGlite.create({ dataDir: process.env.PGDATA, startParams });
if (process.argv[2] === 'init') await db.close();
else await serve();

async function serve(): Promise<void> {
  const { PGLiteSocketServer } = require('@electric-sql/pglite-socket');
  const server: Server = new PGLiteSocketServer({ db, host: '0.0.0.0', port: 5432, maxConnections: 100 });
  const reports: DatabaseReports = require('momus/service');
  watchStatements(server, reports);
  watchTurns(db, server, reports);
  keepTogether(db);
  keepNamesApart(server);
  await server.start();
}

/** Gives each client its own namespace for prepared statements, since all clients share one session. */
function keepNamesApart({ queryQueue }: Server): void {
  const { enqueue } = queryQueue;
  queryQueue.enqueue = (client, message, onData) =>
    enqueue.call(queryQueue, client, withOwnName(message, `${client}/`), onData);
}

/** Prefixes the name of the prepared statement that a message refers to, if any. */
function withOwnName(message: Uint8Array, prefix: string): Uint8Array {
  const bytes = Buffer.from(message);
  const type = String.fromCharCode(bytes[0]!);
  let at = 5;
  if (type === 'B') at = bytes.indexOf(0, at) + 1;
  else if ((type === 'D' || type === 'C') && bytes[at] === STATEMENT) at++;
  else if (type !== 'P') return message;
  if (bytes[at] === 0) return message;
  const named = Buffer.concat([bytes.subarray(0, at), Buffer.from(prefix), bytes.subarray(at)]);
  named.writeInt32BE(named.length - 1, 1);
  return new Uint8Array(named);
}

/** Keeps a client's group of messages from being interleaved with other clients', since all share one session. */
function keepTogether(database: Database): void {
  const { isInTransaction, execProtocolRawStream, exec } = database;
  let isPart = false;
  database.isInTransaction = () => isPart || isInTransaction.call(database);
  database.execProtocolRawStream = (message, options) => {
    isPart = PARTS.has(String.fromCharCode(message[0]!));
    return execProtocolRawStream.call(database, message, options);
  };
  database.exec = (sql) => {
    isPart = false;
    return exec.call(database, sql);
  };
}

/** Reports each client's statements, and when it has received all responses and has no open transaction. */
function watchStatements({ queryQueue }: Server, reports: DatabaseReports): void {
  const { enqueue, clearQueueForHandler } = queryQueue;
  const prepared = new Map<string, string>();
  /** Number of unanswered messages of each client. */
  const waiting = new Map<number, number>();
  queryQueue.enqueue = async (client, message, onData) => {
    const sql = statementOf(message, `${client}/`, prepared);
    if (sql !== undefined) reports.onStatement(client, sql);
    waiting.set(client, (waiting.get(client) ?? 0) + 1);
    let end = '';
    const pass = (data: Uint8Array) => {
      end = `${end}${Buffer.from(data.subarray(-READY.length)).toString('latin1')}`.slice(-READY.length);
      if (waiting.get(client) === 1 && end === READY) reports.onIdle(client);
      onData(data);
    };
    try {
      return await enqueue.call(queryQueue, client, message, pass);
    } finally {
      waiting.set(client, waiting.get(client)! - 1);
    }
  };
  queryQueue.clearQueueForHandler = (client) => {
    clearQueueForHandler.call(queryQueue, client);
    reports.onIdle(client);
  };
}

/**
 * Returns the SQL that a message executes, or '' if it only prepares a statement. `prepared` stores prepared statements
 * by client and name.
 */
function statementOf(message: Uint8Array, client: string, prepared: Map<string, string>): string | undefined {
  const type = String.fromCharCode(message[0]!);
  const [first = '', second = ''] = Buffer.from(message.subarray(5)).toString().split('\0', 2);
  if (type === 'Q') return first;
  if (type === 'P') {
    prepared.set(`${client}${first}`, second);
    return '';
  }
  return type === 'B' ? prepared.get(`${client}${second}`) : undefined;
}

/** Reports when a client has to wait for another client's transaction, which a real server would run concurrently. */
function watchTurns(database: Database, server: Server, reports: DatabaseReports): void {
  const { isInTransaction } = database;
  const look = () => {
    if (server.getStats().queuedQueries > 0 && isInTransaction.call(database)) reports.onWait();
  };
  database.isInTransaction = () => {
    const is = isInTransaction.call(database);
    if (is) setImmediate(look);
    return is;
  };
}

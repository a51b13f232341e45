import type { Document } from './bson.ts';
import { type Connection, type Endpoint, WireConnection } from './connection.ts';
import { errorIn } from './errors.ts';

/** Request timeouts, in ms. */
const HELLO_TIMEOUT = 1_000;
const ADMIN_TIMEOUT = 60_000;

/** Runs a command and resolves with its reply. Rejects with a `MongoError` if the reply reports an error. */
export type Run = (database: string, command: Document) => Promise<Document>;

/** A server's description of itself. A mongos always reports `ismaster`. */
export interface Hello {
  readonly ismaster: boolean;
  readonly secondary?: boolean;
  readonly localTime: Date;
}

interface Cursor {
  readonly id: bigint;
  readonly firstBatch?: readonly Document[];
  readonly nextBatch?: readonly Document[];
}

/** Requests a server's description over a new connection. */
export async function hello(server: Endpoint): Promise<Hello> {
  const connection = new WireConnection(server);
  return helloOn(connection).finally(() => connection.close());
}

/** Connects to the first of these servers that accepts writes. As with any driver, that server may be a deposed primary. */
export async function connectToPrimary(
  servers: readonly Endpoint[],
  signal?: AbortSignal,
): Promise<Connection> {
  for (const server of servers) {
    const connection = new WireConnection(server, signal);
    const description = await helloOn(connection).catch(() => null);
    if (description?.ismaster === true) return connection;
    connection.close();
  }
  throw new Error('no server accepts writes');
}

/** Runs administrative commands on one server. */
export function onServer<T>(
  server: Endpoint,
  action: (run: Run) => Promise<T>,
  signal?: AbortSignal,
): Promise<T> {
  return runAndClose(new WireConnection(server, signal), action);
}

/** Runs administrative commands on the first of these servers that accepts writes. */
export async function onPrimary<T>(
  servers: readonly Endpoint[],
  action: (run: Run) => Promise<T>,
  signal?: AbortSignal,
): Promise<T> {
  return runAndClose(await connectToPrimary(servers, signal), action);
}

/** Returns all documents that a query matches. `options` are further fields of the `find` command. */
export async function find(
  run: Run,
  database: string,
  collection: string,
  options: Document = {},
): Promise<Document[]> {
  // Fetch everything in one batch if possible, because a linearizable read concern does not cover later batches.
  const first = await run(database, { find: collection, batchSize: 1_000_000, ...options });
  let cursor = first.cursor as Cursor;
  let documents = [...(cursor.firstBatch ?? [])];
  while (cursor.id !== 0n) {
    const next = await run(database, { getMore: cursor.id, collection });
    cursor = next.cursor as Cursor;
    documents = documents.concat(cursor.nextBatch ?? []);
  }
  return documents;
}

async function runAndClose<T>(connection: Connection, action: (run: Run) => Promise<T>): Promise<T> {
  try {
    return await action(async (database, command) =>
      throwIfError(await connection.request(database, command, ADMIN_TIMEOUT)),
    );
  } finally {
    connection.close();
  }
}

/** Uses `isMaster`, because early releases of 4.2 and 4.4 lack its newer name `hello`. */
async function helloOn(connection: Connection): Promise<Hello> {
  return throwIfError(await connection.request('admin', { isMaster: 1 }, HELLO_TIMEOUT)) as unknown as Hello;
}

function throwIfError(reply: Document): Document {
  const error = errorIn(reply);
  if (error !== null) throw error;
  return reply;
}

import { type NodeId, onAbort } from '../../toolkit.ts';

/** The result of one statement. */
export interface SqlResult {
  readonly rows: readonly Readonly<Record<string, unknown>>[];
  /** The number of rows that an UPDATE or a DELETE matched. */
  readonly changed: number;
}

/** One connection to a SQL database, independent of its client library. */
export interface SqlSession {
  /** The node of the server, if the client was routed to it. */
  readonly node?: NodeId | undefined;
  query(sql: string): Promise<SqlResult>;
  /** Closes the connection without waiting. A pending query is rejected. */
  close(): void;
}

/** Runs `work` on a session and closes it afterwards, or as soon as `signal` aborts. */
export async function withSession<T>(
  opening: Promise<SqlSession>,
  work: (session: SqlSession) => Promise<T>,
  signal?: AbortSignal,
): Promise<T> {
  const session = await opening;
  const stopListening = onAbort(signal, () => session.close());
  try {
    return await work(session);
  } finally {
    stopListening();
    if (signal?.aborted !== true) session.close();
  }
}

/** The first column of a query's rows, as text. */
export async function column(session: SqlSession, sql: string): Promise<string[]> {
  const { rows } = await session.query(sql);
  return rows.map((row) => String(Object.values(row)[0]));
}

/** Runs statements one after the other. */
export async function runAll(session: SqlSession, statements: readonly string[]): Promise<void> {
  for (const statement of statements) await session.query(statement);
}

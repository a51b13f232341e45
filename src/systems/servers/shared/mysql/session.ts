import type { Connection } from 'mariadb';
import { column, runAll, type SqlResult, type SqlSession } from '../sql/session.ts';

/** Turns a connection to MySQL or MariaDB into a session, after running the statements of `setup`. */
export async function sessionOn(connection: Connection, setup: readonly string[] = []): Promise<SqlSession> {
  let rejectPending: (error: Error) => void = () => {};
  const session: SqlSession = {
    async query(sql) {
      const result = await new Promise<unknown>((resolve, fail) => {
        rejectPending = fail;
        connection.query<unknown>(sql).then(resolve, fail);
      });
      if (Array.isArray(result)) return { rows: result as SqlResult['rows'], changed: 0 };
      return { rows: [], changed: Number((result as { readonly affectedRows: unknown }).affectedRows) };
    },
    // Close with `end()`: `destroy()` would send KILL on a second connection, and throw an uncaught error if Galera rejects it.
    close() {
      rejectPending(new Error('the session was closed'));
      connection.end().catch(() => {});
    },
  };
  try {
    await runAll(session, setup);
    return session;
  } catch (error) {
    session.close();
    throw error;
  }
}

/** The statement that selects an isolation level such as `repeatable-read`. */
export function setIsolation(level: string): string {
  return `SET SESSION TRANSACTION ISOLATION LEVEL ${level.replace('-', ' ').toUpperCase()}`;
}

/** The names of the workload's tables. */
export async function tablesOf(session: SqlSession): Promise<string[]> {
  return (await column(session, 'SHOW TABLES')).sort();
}

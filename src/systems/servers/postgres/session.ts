import type { Login } from '../shared/sql/login.ts';
import { column, type SqlSession, withSession } from '../shared/sql/session.ts';
import type { NodeId } from '../toolkit.ts';
import { connect } from './connection.ts';

/** Opens a session on the server at this address. */
export async function openSession(address: string, node?: NodeId, login?: Login): Promise<SqlSession> {
  const connection = await connect(address, login);
  return {
    node,
    async query(sql) {
      const { rows, rowCount } = await connection.query(sql);
      return { rows, changed: rowCount ?? 0 };
    },
    close() {
      connection.end().catch(() => {});
    },
  };
}

/** The value of an expression on one server, as text. */
export async function valueAt(address: string, expression: string): Promise<string | undefined> {
  const [value] = await withSession(openSession(address), (session) =>
    column(session, `SELECT ${expression}`),
  );
  return value;
}

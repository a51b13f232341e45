import type { NodeId } from '../../../core/faults/fault.ts';
import type { SqlSession } from '../shared/sql/session.ts';
import { connect } from './connection.ts';

/** Opens a session on the server at this address. */
export async function openSession(address: string, node?: NodeId): Promise<SqlSession> {
  const connection = await connect(address);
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

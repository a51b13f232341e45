import { ALL_TABLES, lostTable } from '../shared/sql/schema.ts';
import { column, withSession } from '../shared/sql/session.ts';
import type { IntegrityCheck, MaintenanceOperation } from '../toolkit.ts';
import { openSession } from './connection.ts';

/** Messages of SQLITE_CORRUPT and SQLITE_NOTADB. */
const CORRUPTION = /malformed|not a database/;

/** The maximum number of problems that the integrity check reports. */
const MAX_PROBLEMS = 3;

function statement(about: string, sql: string): MaintenanceOperation {
  return {
    about,
    async run(node, { signal }) {
      await withSession(openSession(node), (session) => session.query(sql), signal);
    },
  };
}

const CHECKPOINTS: Readonly<Record<string, MaintenanceOperation>> = {
  checkpoint: statement('checkpoints without waiting for other processes', 'PRAGMA wal_checkpoint(PASSIVE)'),
  'checkpoint-full': statement('checkpoints the whole log', 'PRAGMA wal_checkpoint(FULL)'),
  'checkpoint-restart': statement('checkpoints so that the log restarts', 'PRAGMA wal_checkpoint(RESTART)'),
  'checkpoint-truncate': statement('checkpoints and truncates the log', 'PRAGMA wal_checkpoint(TRUNCATE)'),
};

/** Routine operations for a journal mode. Each runs in its own process. */
export function maintenanceOf(journal: string): Readonly<Record<string, MaintenanceOperation>> {
  return {
    ...(journal === 'wal' ? CHECKPOINTS : {}),
    vacuum: statement('rewrites the database file', 'VACUUM'),
    analyze: statement('updates the statistics of the query planner', 'ANALYZE'),
    reindex: statement('rebuilds all indexes', 'REINDEX'),
  };
}

export const INTEGRITY_CHECK: IntegrityCheck = {
  about: 'PRAGMA integrity_check finds no corruption',
  async check(nodes) {
    try {
      return await withSession(openSession(nodes[0]!), async (session) => {
        const problems = await column(session, `PRAGMA integrity_check(${MAX_PROBLEMS})`);
        if (problems.length !== 1 || problems[0] !== 'ok') return problems.join('; ').replaceAll('\n', ' ');
        return lostTable(ALL_TABLES, await column(session, 'SELECT name FROM sqlite_master'));
      });
    } catch (error) {
      const { message } = error as Error;
      if (CORRUPTION.test(message)) return message;
      throw error;
    }
  },
};

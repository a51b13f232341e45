import type { Contents, Login, Server, TableChanges } from '../contents.ts';
import { Baseline, type Snapshot } from '../sql/baseline.ts';
import { type Rows, ServerError, Sessions } from '../sql/session.ts';
import { findAccount, logIn } from './accounts.ts';
import { advanceCounters } from './auto-increment.ts';
import type { Account, MysqlSession } from './session.ts';
import {
  catalogOf,
  type MysqlTable,
  rowsIn,
  rowsQuery,
  summariesIn,
  summaryQuery,
  tablesIn,
} from './tables.ts';

/** MySQL raises a `lock_wait_timeout` of 0 to 1 second. MariaDB ignores the comment. */
const SETTINGS = [
  `set names utf8mb4, sql_mode = '', time_zone = '+00:00', autocommit = 1, lock_wait_timeout = 0 /*!80003 , information_schema_stats_expiry = 0 */`,
  'set session transaction isolation level repeatable read',
];

/** Selects a time before which no transaction that commits later has started, and the number of tables that InnoDB keeps in memory. */
const HORIZON = `select unix_timestamp(least(now(), coalesce(min(trx_started), now()))), @@table_definition_cache from information_schema.innodb_trx`;

const LOCK_TIMEOUT = '1205';

/** The server scans tables of up to this many rows in every comparison. */
const SMALL_TABLE = 1_000;

/**
 * Reads one database of MySQL or MariaDB. The server sends only the buckets of rows that have changed. It does not scan a large InnoDB
 * table whose `UPDATE_TIME` shows that it is unchanged. That time has whole seconds and is lost in a restart.
 */
export class MysqlContents implements Contents {
  private readonly database: string;
  private readonly baseline = new Baseline();
  private readonly sessions: Sessions<MysqlSession>;
  private account: Account | undefined;
  /** The stamps of the large tables that any later change will alter, by key. */
  private readonly stamps = new Map<string, string>();

  constructor(server: Server, login: Login) {
    this.database = login.database;
    this.sessions = new Sessions(async () => {
      this.stamps.clear();
      const { account } = this;
      const found = account
        ? { account, session: await logIn(server, account) }
        : await findAccount(server, login);
      this.account = found.account;
      await found.session.query(SETTINGS);
      return found.session;
    });
  }

  get unread(): string[] {
    return this.baseline.unread;
  }

  begin(): Promise<void> {
    return this.sessions.use(async (session) => {
      if (await this.record(session)) return;
      await session.query(['do sleep(1)']);
      await this.record(session);
    });
  }

  changes(): Promise<Record<string, TableChanges>> {
    return this.sessions.use((session) =>
      this.withSnapshot(session, (snapshot) => this.baseline.changes(snapshot)),
    );
  }

  varyIds(variant: number): Promise<void> {
    return this.sessions.use((session) => advanceCounters(session, this.database, variant));
  }

  /** Returns false if a large table has changed so recently that its next change may have the same time. */
  private async record(session: MysqlSession): Promise<boolean> {
    const results = await session.query([HORIZON]).catch((error: unknown): Rows[] => {
      // The user lacks the privilege PROCESS.
      if (error instanceof ServerError) return [];
      throw error;
    });
    const [horizon = 0, capacity = 0] = results[0]?.[0]?.map(Number) ?? [];
    return this.withSnapshot(session, async (snapshot) => {
      await this.baseline.record(snapshot);
      this.stamps.clear();
      // InnoDB forgets the time of a table that it evicts.
      if (snapshot.tables.length > capacity / 2) return true;
      const large = snapshot.tables.filter(
        (table) => table.changedAt !== undefined && this.baseline.sizeOf(table) > SMALL_TABLE,
      );
      for (const { key, stamp, changedAt } of large) if (changedAt! < horizon) this.stamps.set(key, stamp);
      return this.stamps.size === large.length;
    });
  }

  /** Runs `work` in a transaction. It starts again without each table that turns out to be locked. */
  private async withSnapshot<T>(
    session: MysqlSession,
    work: (snapshot: Snapshot<MysqlTable>) => Promise<T>,
  ): Promise<T> {
    const locked = new Set<string>();
    const select = (tables: readonly MysqlTable[], statements: readonly string[]): Promise<Rows[]> =>
      session.query(statements).catch((error: unknown) => {
        const table = tables[session.results.length];
        if (error instanceof ServerError && error.code === LOCK_TIMEOUT && table !== undefined)
          locked.add(table.name);
        throw error;
      });
    for (;;) {
      const known = locked.size;
      const catalog = await session.query([
        'start transaction with consistent snapshot, read only',
        ...catalogOf(this.database),
      ]);
      try {
        const result = await work({
          tables: tablesIn(catalog, this.database, this.account!.user).map((table) =>
            locked.has(table.name) ? { ...table, obstacle: 'which a client has locked' } : table,
          ),
          mayHaveChanged: ({ key, stamp }) => this.stamps.get(key) !== stamp,
          summarize: async (tables) => (await select(tables, tables.map(summaryQuery))).map(summariesIn),
          read: async (parts) => {
            const tables = parts.map(({ table }) => table);
            return (await select(tables, parts.map(rowsQuery))).map((rows, i) => rowsIn(rows, tables[i]!));
          },
        });
        await session.query(['commit']);
        return result;
      } catch (error) {
        if (locked.size === known) throw error;
      }
    }
  }
}

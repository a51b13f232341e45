import type { Contents, Login, Server, TableChanges } from '../contents.ts';
import { Baseline } from '../sql/baseline.ts';
import { ServerError, type Session, Sessions } from '../sql/session.ts';
import { type Account, findAccount, logIn } from './accounts.ts';
import { advanceSequences } from './sequences.ts';
import { DIGESTS, type PostgresTable, queriesOf, TABLES, tablesIn } from './tables.ts';
import { filesIn, positionIn, WAL_POSITION, type WalPosition, walSince } from './wal.ts';

const BEGIN = 'begin isolation level repeatable read read only';

const STATE = 'select txid_current_snapshot(), pg_postmaster_start_time()';

/** Selects the relations that open transactions may have written. Their log records precede the baseline, but their commits follow it. */
const IN_USE = `select distinct relation from pg_locks where relation is not null and mode <> 'AccessShareLock'`;

const LARGE_OBJECTS = 'select 1 from pg_largeobject_metadata limit 1';

/** The state of the server when the baseline was recorded. */
interface Start {
  readonly session: Session;
  readonly startTime: string;
  /** The transactions that were visible. */
  readonly visibility: string;
  readonly inUse: ReadonlySet<string>;
}

/**
 * Reads one database of PostgreSQL 12 or later. For a superuser, the write-ahead log shows which tables may have changed. Otherwise,
 * and after a restart, the server scans all tables. In both cases it sends only the buckets of rows that have changed.
 */
export class PostgresContents implements Contents {
  private readonly baseline = new Baseline();
  private readonly sessions: Sessions<Session>;
  private account: Account | undefined;
  private start: Start | undefined;
  private position: WalPosition | undefined;
  private mayReadWal = true;
  private hasLargeObjects = false;

  constructor(server: Server, login: Login) {
    this.sessions = new Sessions(async () => {
      if (this.account !== undefined) return logIn(server, login.database, this.account);
      const { account, session } = await findAccount(server, login);
      this.account = account;
      return session;
    });
  }

  get unread(): string[] {
    return [...this.baseline.unread, ...(this.hasLargeObjects ? ['the large objects'] : [])];
  }

  begin(): Promise<void> {
    return this.sessions.use(async (session) => {
      const { user, isSuperuser } = this.account!;
      // The position and the locks must precede the snapshot.
      const log =
        isSuperuser && this.mayReadWal ? await this.withWal(session.query([WAL_POSITION, IN_USE])) : [];
      const [state, tables, objects] = await session.query([
        BEGIN,
        ...this.settings,
        STATE,
        TABLES,
        LARGE_OBJECTS,
      ]);
      const queries = queriesOf(session, Object.values(DIGESTS));
      await this.baseline.record({ ...queries, tables: tablesIn(tables!, user), mayHaveChanged: () => true });
      await session.query(['commit']);
      const [visibility, startTime] = state![0] as [string, string];
      this.start = { session, visibility, startTime, inUse: new Set(log[1]?.map(([oid]) => oid!)) };
      this.position = positionIn(log[0] ?? []);
      this.hasLargeObjects = objects!.length > 0;
    });
  }

  changes(): Promise<Record<string, TableChanges>> {
    return this.sessions.use(async (session) => {
      const start = this.start!;
      const position = session === start.session ? this.position : undefined;
      const [state, tables, objects, log] = await session.query([
        ...[BEGIN, ...this.settings, STATE, TABLES, LARGE_OBJECTS],
        ...(position === undefined ? [] : [walSince(position)]),
      ]);
      const [visibility, startTime] = state![0]!;
      const mayHaveCrashed = session !== start.session || startTime !== start.startTime;
      const files = position && filesIn(log!, position);
      const isInLog = ({ file, oid }: PostgresTable): boolean =>
        files === undefined || file === undefined || files.has(file) || start.inUse.has(oid);
      const changes = await this.baseline.changes({
        ...queriesOf(session, [mayHaveCrashed ? DIGESTS.values : DIGESTS.versions]),
        tables: tablesIn(tables!, this.account!.user),
        mayHaveChanged: (table) => mayHaveCrashed || (visibility !== start.visibility && isInLog(table)),
      });
      await session.query(['commit']);
      this.hasLargeObjects ||= objects!.length > 0;
      return changes;
    });
  }

  varyIds(variant: number): Promise<void> {
    return this.sessions.use((session) => advanceSequences(session, this.settings, variant));
  }

  /** The settings are local to a transaction, since a pooler may pass the server's session to the application. */
  private get settings(): string[] {
    return [
      `search_path = ${this.account!.searchPath}`,
      'lock_timeout = 100',
      'statement_timeout = 0',
      'max_parallel_workers_per_gather = 0',
      'jit = off',
    ].map((setting) => `set local ${setting}`);
  }

  /** If a compatible server rejects a query about the log, the next attempt does not use the log. */
  private withWal<T>(query: Promise<T>): Promise<T> {
    return query.catch((error: unknown) => {
      if (error instanceof ServerError) this.mayReadWal = false;
      throw error;
    });
  }
}

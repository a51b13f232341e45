import type {
  Completion,
  Contents,
  Invocation,
  KnownError,
  NodeLocation,
  ProcessDeployment,
  ServerApi,
  ServerClientContext,
} from '../../../toolkit.ts';
import { ConnectedClient } from '../../connected-client.ts';
import type { Attempt } from '../../server-client.ts';
import { runAll, type SqlSession, withSession } from '../session.ts';
import { commandsOf, type Grammar, type SqlRequest, sqlRequests } from './grammar.ts';

/** The database-specific parts of the workload `compare`. */
export interface GeneratedSql {
  readonly grammar: Grammar;
  readonly errors: readonly KnownError[];
  /**
   * Names an error that the data and the schema determine. Returns undefined for any other error. The errors of single rows share a name,
   * because the order of the rows decides which of them a statement reports.
   */
  rejectionOf(error: unknown): string | undefined;
  /** Statements that prepare a session for requests. They take a lock that lasts as long as the session. */
  readonly setup: readonly string[];
  /** Statements that wait until no session has that lock, and make all commits durable. */
  readonly fence: readonly string[];
  /** Statements that make the queries of a dump prefer indexes. */
  readonly dumpSetup?: readonly string[];
  /** A query for the `owner` table, `kind`, `name` and `definition` of each column, index and other object of the generated tables. */
  readonly catalog: string;
  /** An expression for a checksum of the column `p`. Default: a part of its MD5 hash. */
  readonly checksum?: string;
  /** Conditions that a dump evaluates on each table, so that it also reads the indexes. */
  readonly probes?: readonly string[];
  /** See `ServerApi.settings`. */
  settings?(session: SqlSession): ReturnType<NonNullable<ServerApi['settings']>>;
}

type Connect = (node: NodeLocation, nodes: readonly NodeLocation[]) => Promise<SqlSession>;

export interface SqlAccess extends Pick<ServerApi, 'checks' | 'referenceParameters'> {
  /** Connects to the server that accepts writes. */
  readonly connect: Connect;
  /** Connects to the node itself, once it has all commits. Default: `connect`. */
  readonly connectCaughtUp?: Connect;
}

const PROBES = ['a = 2', 'a >= 4', 'a + 1 = 2', "b = 'b1'", 'u > 0', 'id > 0'];

/** The API and the client for the workload `compare`. */
export function sqlComparison(
  sql: GeneratedSql,
  { connect, connectCaughtUp = connect, ...checks }: SqlAccess,
): Required<Pick<ProcessDeployment, 'api' | 'newClient'>> {
  return {
    newClient: (context) => new RequestClient(context, sql, connect),
    api: {
      ...checks,
      commands: commandsOf(sql.grammar),
      requests: (context) => sqlRequests(sql.grammar, context),
      settings: (node, nodes) =>
        withSession(connect(node, nodes), async (session) => sql.settings?.(session) ?? {}),
      format: (request) => (request as SqlRequest).statements.map((statement) => `${statement};`).join('\n'),
      uncompared: ['which constraint a rejected statement has violated'],
      fence: (node, nodes) => withSession(connect(node, nodes), (session) => runAll(session, sql.fence)),
      dump: (node, nodes) => withSession(connectCaughtUp(node, nodes), (session) => dumpOf(session, sql)),
    },
  };
}

async function dumpOf(
  session: SqlSession,
  { catalog, dumpSetup = [], probes = [], checksum = 'substr(md5(p), 1, 8)' }: GeneratedSql,
): Promise<Contents> {
  await runAll(session, dumpSetup);
  const objects = (await session.query(catalog)).rows as readonly Readonly<Record<string, string>>[];
  const contents: Record<string, unknown> = {};
  for (const table of new Set(objects.map(({ owner }) => owner))) {
    const own = objects.filter(({ owner }) => owner === table);
    contents[`schema of ${table}`] = Object.fromEntries(
      own.map(({ kind, name, definition }) => [`${kind} ${name}`, definition]),
    );
    const columns = own.flatMap(({ kind, name }) => (kind === 'column' ? [name!] : [])).sort();
    if (!columns.includes('p')) continue;
    const selected = columns.map((name) => (name === 'p' ? `${checksum} AS p` : name));
    const { rows } = await session.query(`SELECT ${selected.join(', ')} FROM ${table}`);
    const byId: Record<string, string> = {};
    // A damaged table may have several rows with one ID.
    for (const [id, row] of rows.map(({ id, ...row }) => [String(id), textOf(row)] as const).sort())
      byId[id] = id in byId ? `${byId[id]} and ${row}` : row;
    contents[`rows of ${table}`] = byId;
    const conditions = [...PROBES, ...probes];
    const queries = conditions.map(
      (condition, i) =>
        `SELECT ${i} AS probe, count(*) AS n, sum(id) AS ids FROM ${table} WHERE ${condition}`,
    );
    const { rows: results } = await session.query(queries.join(' UNION ALL '));
    contents[`rows by condition of ${table}`] = Object.fromEntries(
      results.map(({ probe, ...result }) => [conditions[Number(probe)], textOf(result)]),
    );
  }
  return contents;
}

function textOf(row: Readonly<Record<string, unknown>>): string {
  return Object.entries(row)
    .map(([name, value]) => `${name}=${value}`)
    .join(' ');
}

class RequestClient extends ConnectedClient<SqlSession> {
  private readonly sql: GeneratedSql;
  private readonly openSession: Connect;

  constructor(context: ServerClientContext, sql: GeneratedSql, connect: Connect) {
    // Only the next dump decides whether a request has taken effect.
    super(
      context,
      sql.errors.map((error) => ({ ...error, definite: false })),
    );
    this.sql = sql;
    this.openSession = connect;
  }

  protected async connect(): Promise<SqlSession> {
    const session = await this.openSession(this.node, this.context.nodes);
    await runAll(session, this.sql.setup).catch((error) => {
      session.close();
      throw error;
    });
    return session;
  }

  protected disconnect(session: SqlSession): void {
    session.close();
  }

  /** Runs all statements, even after a rejection. The response has the result of each. */
  protected async performOn(
    session: SqlSession,
    { value }: Invocation,
    attempt: Attempt,
  ): Promise<Completion> {
    attempt.changes = true;
    const results: object[] = [];
    for (const statement of (value as SqlRequest).statements)
      results.push(await this.run(session, statement));
    return { type: 'ok', value: results.length === 1 ? results[0] : results, node: session.node };
  }

  private async run(session: SqlSession, statement: string): Promise<object> {
    try {
      const { rows, changed } = await session.query(statement);
      if (statement.startsWith('SELECT')) return { rows: rows.map(textOf) };
      return /^(INSERT|UPDATE|DELETE|MERGE|REPLACE)/.test(statement) ? { changed } : {};
    } catch (error) {
      const rejection = this.sql.rejectionOf(error);
      if (rejection === undefined) throw error;
      // The message names the first offending row or constraint, which depends on the order of the rows.
      return { error: rejection, _message: (error as Error).message };
    }
  }
}

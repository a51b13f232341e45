import type { Login, Server } from '../contents.ts';
import { MAX_PASSWORDS, ServerError } from '../sql/session.ts';
import { type Credentials, PostgresSession } from './session.ts';

const INVALID_PASSWORD = '28P01';

/** An account that can log in to a database. */
export interface Account extends Credentials {
  readonly isSuperuser: boolean;
  /** The schemas in which the application finds tables. The names of their tables are not qualified. */
  readonly searchPath: string;
}

/** Logs in with the given credentials. */
export async function logIn(
  server: Server,
  database: string,
  credentials: Credentials,
): Promise<PostgresSession> {
  const session = new PostgresSession(server.connect());
  try {
    await session.logIn(database, credentials);
    return session;
  } catch (error) {
    session.close();
    throw error;
  }
}

/** Logs in as a superuser if possible, who sees all rows, and otherwise as the application's user. */
export async function findAccount(
  server: Server,
  login: Login,
): Promise<{ account: Account; session: PostgresSession }> {
  const { POSTGRES_USER, POSTGRES_PASSWORD } = server.environment;
  const passwords = [...new Set([login.password, POSTGRES_PASSWORD, ...server.passwords])].filter(
    Boolean,
  ) as string[];
  let best: { account: Account; session: PostgresSession } | undefined;
  let failure: ServerError | undefined;
  for (const user of new Set([login.user || 'postgres', POSTGRES_USER || 'postgres', 'postgres']))
    for (const password of passwords.length > 0 ? passwords.slice(0, MAX_PASSWORDS) : [user]) {
      let session: PostgresSession | undefined;
      try {
        session = await logIn(server, login.database, { user, password });
        const [rows] = await session.query([
          `select current_setting('is_superuser'), (select string_agg(quote_ident(s), ',') from unnest(current_schemas(false)) s)`,
        ]);
        const isSuperuser = rows![0]![0] === 'on';
        const searchPath = best?.account.searchPath ?? rows![0]![1] ?? 'public';
        const found = { account: { user, password, isSuperuser, searchPath }, session };
        if (isSuperuser) {
          best?.session.close();
          return found;
        }
        if (best === undefined) best = found;
        else session.close();
        break;
      } catch (error) {
        session?.close();
        if (!(error instanceof ServerError)) {
          best?.session.close();
          throw error;
        }
        failure ??= error;
        // PgBouncer reports a wrong password as a protocol violation.
        if (error.code !== INVALID_PASSWORD && error.code !== '08P01') break;
      }
    }
  if (best === undefined) throw failure;
  return best;
}

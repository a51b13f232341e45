import { ConnectionError, type Login, type Server } from '../contents.ts';
import { MAX_PASSWORDS, ServerError } from '../sql/session.ts';
import { type Account, MysqlSession } from './session.ts';

/** The usual places of the server's socket. */
const SOCKETS = ['/run/mysqld/mysqld.sock', '/var/lib/mysql/mysql.sock', '/tmp/mysql.sock'];

const ACCESS_DENIED = '1045';

/** Logs in to an account, without selecting a database. */
export async function logIn(server: Server, account: Account): Promise<MysqlSession> {
  const session = new MysqlSession(server.connect(account.socket));
  try {
    await session.logIn(account);
    return session;
  } catch (error) {
    session.close();
    throw error;
  }
}

/** Logs in as root if possible, and otherwise as the application's user. Root may be allowed only on the Unix socket. */
export async function findAccount(
  server: Server,
  login: Login,
): Promise<{ account: Account; session: MysqlSession }> {
  const variables = (name: string): (string | undefined)[] =>
    ['MARIADB', 'MYSQL'].map((prefix) => server.environment[`${prefix}_${name}`]);
  const places = [
    { user: 'root' },
    { user: login.user ?? 'root' },
    ...SOCKETS.map((socket) => ({ user: 'root', socket })),
  ];
  let failure: ConnectionError | undefined;
  for (const place of places.slice(places[1]!.user === 'root' ? 1 : 0)) {
    const likely = variables(place.user === 'root' ? 'ROOT_PASSWORD' : 'PASSWORD');
    const passwords = [...new Set([...likely, login.password, '', ...server.passwords])].filter(
      (text) => text !== undefined,
    );
    for (const password of passwords.slice(0, MAX_PASSWORDS))
      try {
        const account = { ...place, password };
        return { account, session: await logIn(server, account) };
      } catch (error) {
        if (!(error instanceof ConnectionError)) throw error;
        if (!('socket' in place)) failure = error;
        if (!(error instanceof ServerError && error.code === ACCESS_DENIED)) break;
      }
  }
  throw failure;
}

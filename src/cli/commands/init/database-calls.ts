import { SERVERS as RECIPES } from '../../../worlds/hosts/installed-programs/servers.ts';
import { locateBinary } from '../../../worlds/local/programs/required.ts';
import type { Database } from './databases.ts';
import type { ProjectFiles, Variables } from './project-files.ts';
import { SERVERS } from './servers.ts';

/** The host of the project's own service. */
export const SERVICE_HOST = 'api';

/** A call of `start` or `run` in the test. */
export interface Call {
  readonly host: string;
  readonly method: 'start' | 'run';
  readonly words: readonly string[];
  /** Its own variables. */
  readonly env: Variables;
  /** Whether it also gets the project's directory and variables. */
  readonly isInProject: boolean;
  /** Set if the call is only a suggestion, and says when to use it. */
  readonly condition?: string;
}

/** The calls that start a database, create its accounts and databases, and run its init scripts. */
export function callsFor(database: Database, files: ProjectFiles): Call[] {
  const { name, server, localPort, container } = database;
  const host = localPort === undefined ? name : SERVICE_HOST;
  const port = localPort ?? SERVERS[server].port;
  const portFlags = port === SERVERS[server].port ? [] : (SERVERS[server].portFlags?.(port) ?? []);
  const program = server === 'mysql' ? mysqlFlavor(container?.image, files) : server;
  const { env, client, statements } = setupOf(database, program, port);
  const run = (words: readonly string[], own: Variables = {}): Call => ({
    host,
    method: 'run',
    words,
    env: own,
    isInProject: words.some((word) => scripts.some((path) => word.endsWith(path))),
  });
  const scripts = container?.initScripts ?? [];
  const isPostgres = server === 'postgres';
  const initCalls = scripts.flatMap((path) => {
    if (client !== undefined && path.endsWith('.sql'))
      return [run([...client, ...(isPostgres ? ['-f', path] : ['-e', `source ${path}`])])];
    if (isPostgres && path.endsWith('.sh'))
      return [
        run(['bash', path], {
          ...container!.environment,
          POSTGRES_USER: 'postgres',
          POSTGRES_DB: 'postgres',
          ...env,
          PGHOST: '127.0.0.1',
          PGPORT: String(port),
        }),
      ];
    files.note(
      `The init script ${path} of ${name} is not run. If the project needs it, add a run(...) after the start of ${program}.`,
    );
    return [];
  });
  // An init script may create the other databases itself.
  const creation = statements.filter(
    (statement) => !scripts.some((path) => createsSame(files.read(path), statement)),
  );
  return [
    { host, method: 'start', words: [program, ...portFlags], env, isInProject: false },
    ...initCalls,
    ...(creation.length === 0
      ? []
      : [
          run([
            ...client!,
            ...(isPostgres ? creation.flatMap((one) => ['-c', one]) : ['-e', creation.join('; ')]),
          ]),
        ]),
  ];
}

interface Setup {
  /** The variables with which the server creates its first account and database. */
  readonly env: Variables;
  /** The command of its client. */
  readonly client?: readonly string[];
  /** The statements that create the other accounts and databases. */
  readonly statements: readonly string[];
}

function setupOf({ server, accounts, databases }: Database, program: string, port: number): Setup {
  const [first, ...others] = databases;
  if (server === 'postgres') {
    const [user = 'postgres', ...users] = accounts.keys();
    const quoted = (name: string) => `"${name.replaceAll('"', '""')}"`;
    return {
      env: { ...(user !== 'postgres' && { POSTGRES_USER: user }), ...(first && { POSTGRES_DB: first }) },
      client: [
        'psql',
        '-h',
        '127.0.0.1',
        '-p',
        String(port),
        '-U',
        user,
        '-d',
        first ?? user,
        '-v',
        'ON_ERROR_STOP=1',
      ],
      statements: [
        ...users.map((name) => `CREATE USER ${quoted(name)} SUPERUSER`),
        ...others.filter((name) => name !== 'postgres').map((name) => `CREATE DATABASE ${quoted(name)}`),
      ],
    };
  }
  if (server !== 'mysql') return { env: {}, statements: [] };
  const [user, ...users] = [...accounts].filter(([name]) => name !== 'root');
  const root = accounts.get('root');
  const text = (value: string) => `'${value.replace(/['\\]/g, '\\$&')}'`;
  const grantees = others.length === 0 || user === undefined ? users : [user, ...users];
  return {
    env: {
      ...(root && { MYSQL_ROOT_PASSWORD: root }),
      ...(first && { MYSQL_DATABASE: first }),
      ...(user && { MYSQL_USER: user[0], MYSQL_PASSWORD: user[1] }),
    },
    client: [
      program,
      '--no-defaults',
      '--host=127.0.0.1',
      `--port=${port}`,
      '--user=root',
      ...(root ? [`--password=${root}`] : []),
      ...(first ? [first] : []),
    ],
    statements: [
      ...others.map((name) => `CREATE DATABASE \`${name.replaceAll('`', '``')}\``),
      ...users.map(([name, password]) => `CREATE USER ${text(name)} IDENTIFIED BY ${text(password)}`),
      ...grantees.map(([name]) => `GRANT ALL ON *.* TO ${text(name)}`),
    ],
  };
}

/** Whether an init script creates the account or the database that a statement would create. */
function createsSame(script: string, statement: string): boolean {
  const [, kind, name] = /^CREATE (\w+) .([\w-]+)/.exec(statement) ?? [];
  const keyword = kind === 'USER' ? '(USER|ROLE)' : '(DATABASE|SCHEMA)';
  return (
    name !== undefined &&
    new RegExp(`CREATE\\s+${keyword}\\s+(IF NOT EXISTS\\s+)?['"\`]?${name}\\b`, 'i').test(script)
  );
}

/** The server that the project asks for, or the other one if only that is installed. */
function mysqlFlavor(image: string | undefined, files: ProjectFiles): string {
  const [wanted, other] = image?.includes('mariadb') ? ['mariadb', 'mysql'] : ['mysql', 'mariadb'];
  const isInstalled = (name: string) => locateBinary(RECIPES[name]!.program) !== null;
  if (isInstalled(wanted) || !isInstalled(other)) return wanted;
  files.note(`${wanted} is not installed, so the test starts ${other}.`);
  return other;
}

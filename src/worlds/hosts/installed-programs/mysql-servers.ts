import { dirname, join } from 'node:path';

type Environment = Readonly<Record<string, string>>;

/** The initialization and the server must agree on these sizes. Small sizes shorten the start of a traced server. */
const SMALL_BUFFERS = [
  '--innodb-buffer-pool-size=32M',
  '--innodb-log-buffer-size=2M',
  '--performance-schema=OFF',
  '--innodb-use-native-aio=0',
];

const FLAVOR_FLAGS = {
  // The prefix `loose` makes versions without an option ignore it.
  mysql: [
    '--loose-innodb-redo-log-capacity=8M',
    '--loose-mysqlx=OFF',
    '--skip-log-bin',
    // Without TLS, several clients cannot log in with caching_sha2_password.
    '--loose-default-authentication-plugin=mysql_native_password',
  ],
  mariadb: ['--innodb-log-file-size=8M', '--key-buffer-size=1M', '--aria-pagecache-buffer-size=4M'],
};

export type Flavor = keyof typeof FLAVOR_FLAGS;

/** In these scripts, `$0` is the server, `$1` the statements that create the accounts, and `$2` the data directory. The flags follow. */
const INIT_SCRIPTS = {
  mysql: `sql=$1 file=$2.sql; shift 2
printf '%s\\n' "$sql" >"$file" && "$0" "$@" --initialize-insecure --init-file="$file" && rm "$file"`,
  mariadb: `sql=$1; shift 2
"\${0%/*}/../bin/mariadb-install-db" "$@" --auth-root-authentication-method=normal --skip-test-db --skip-name-resolve &&
printf 'FLUSH PRIVILEGES;\\n%s\\n' "$sql" | "$0" "$@" --bootstrap`,
};

/** The flags of a server, which ignores the machine's configuration files. */
export function mysqlFlags(flavor: Flavor, dataDirectory: string, sockets: string): string[] {
  // Without TLS, clients that prefer TLS send statements that Momus can decode.
  const noTls = flavor === 'mysql' ? '--tls-version=' : '--skip-ssl';
  return [
    ...commonFlags(flavor, dataDirectory),
    `--socket=${join(sockets, 'mysql.sock')}`,
    '--skip-name-resolve',
    noTls,
  ];
}

/** Returns the command that creates a data directory, with the database and the accounts that the variables of the official images describe. */
export function makeMysqlDatabase(
  flavor: Flavor,
  binary: string,
  dataDirectory: string,
  env: Environment,
): [string, ...string[]] {
  const variable = (name: string): string =>
    (flavor === 'mariadb' && env[`MARIADB_${name}`]) || env[`MYSQL_${name}`] || '';
  const [database, user] = [variable('DATABASE'), variable('USER')];
  const name = `\`${database.replaceAll('`', '``')}\``;
  const rootPassword = `IDENTIFIED BY ${literal(variable('ROOT_PASSWORD'))}`;
  const hasUser = user !== '' && user !== 'root';
  const statements = [
    `DROP USER IF EXISTS root@'127.0.0.1', root@'::1'`,
    `ALTER USER root@localhost ${rootPassword}`,
    `CREATE USER root@'%' ${rootPassword}`,
    `GRANT ALL ON *.* TO root@'%' WITH GRANT OPTION`,
    database !== '' && `CREATE DATABASE IF NOT EXISTS ${name} CHARACTER SET utf8mb4`,
    hasUser && `CREATE USER ${literal(user)}@'%' IDENTIFIED BY ${literal(variable('PASSWORD'))}`,
    hasUser && database !== '' && `GRANT ALL ON ${name}.* TO ${literal(user)}@'%'`,
  ];
  const sql = statements.flatMap((statement) => (statement ? [`${statement};`] : [])).join('\n');
  return [
    'sh',
    '-c',
    INIT_SCRIPTS[flavor],
    binary,
    sql,
    dataDirectory,
    ...commonFlags(flavor, dataDirectory),
  ];
}

function commonFlags(flavor: Flavor, dataDirectory: string): string[] {
  return [
    '--no-defaults',
    `--datadir=${dataDirectory}`,
    `--tmpdir=${dirname(dataDirectory)}`,
    '--character-set-server=utf8mb4',
    ...SMALL_BUFFERS,
    ...FLAVOR_FLAGS[flavor],
  ];
}

function literal(text: string): string {
  return `'${text.replace(/['\\]/g, '\\$&').replaceAll('\n', '\\n')}'`;
}

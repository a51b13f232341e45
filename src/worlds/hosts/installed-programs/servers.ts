import { statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { ServerBinary } from '../../../core/world/process-deployment.ts';
import { POSTGRES, postgresFlags } from '../../servers/postgres.ts';
import { type Flavor, makeMysqlDatabase, mysqlFlags } from './mysql-servers.ts';
import { makeDatabase } from './new-database.ts';

/** Directories of a host, as its programs see them. */
export interface ServerDirectories {
  /** For databases. */
  readonly data: string;
  /** For configuration files. */
  readonly home: string;
  /** For Unix sockets. */
  readonly sockets: string;
}

/**
 * Describes how `host.start(name)` starts an installed server, whether traced or in real time. The server keeps its data on the disk
 * that faults affect. Changing a recipe changes the fingerprints of traced runs.
 */
export interface ServerRecipe {
  readonly program: ServerBinary;
  /** Set if the server has no emulator. Its name may then also be that of another program, such as its client. */
  readonly lacksEmulator?: true;
  /** Text that the server prints once it accepts requests. */
  readonly ready: string;
  /** The Unix user in real time, for a server that refuses to run as root. */
  readonly user?: string;
  /** Configuration files, keyed by their names in `home`. */
  readonly files?: Readonly<Record<string, string>>;
  /** Returns the command that creates the server's data directory before its first start. */
  setup?(binary: string, directories: ServerDirectories, env: Readonly<Record<string, string>>): ServerSetup;
  /** The arguments that precede the test's own. */
  args(directories: ServerDirectories): readonly string[];
}

export interface ServerSetup {
  readonly command: readonly [string, ...string[]];
  /** The directory that the command creates. */
  readonly creates: string;
  /** The executables that the command runs. A cached result is valid only while they are unchanged. */
  readonly uses: readonly string[];
}

/** The servers that a test can start by name. */
export const SERVERS: Readonly<Record<string, ServerRecipe>> = {
  postgres: {
    program: POSTGRES,
    ready: 'ready to accept connections',
    user: 'nobody',
    // As with PostgreSQL's container image, `env` may name the user and the database.
    setup(binary, { data }, env) {
      const [binDirectory, creates] = [dirname(binary), join(data, 'postgres')];
      return {
        command: makeDatabase(binDirectory, creates, env),
        creates,
        uses: [join(binDirectory, 'initdb'), binary],
      };
    },
    args: ({ data, sockets }) => postgresFlags(join(data, 'postgres'), sockets),
  },
  redis: {
    program: { binary: 'redis-server', package: 'redis-server' },
    // The first letter is omitted because its case depends on the Redis version.
    ready: 'eady to accept connections',
    args: () => ['--protected-mode', 'no'],
  },
  mqtt: {
    program: { binary: 'mosquitto', package: 'mosquitto' },
    ready: ' running',
    // Without a configuration file, Mosquitto listens only on loopback.
    files: { 'mosquitto.conf': 'listener 1883\nallow_anonymous true\n' },
    args: ({ home }) => ['-c', join(home, 'mosquitto.conf')],
  },
  // MariaDB also installs a `mysqld`, but no `ibd2sdi`.
  mysql: mysqlRecipe('mysql', {
    binary: 'mysqld',
    beside: ['../bin/ibd2sdi'],
    package: 'mysql-server',
    source: 'conda-forge',
    version: ['mysqld', '--version'],
  }),
  mariadb: mysqlRecipe('mariadb', {
    binary: 'mariadbd',
    beside: ['../bin/mariadb-install-db'],
    package: 'mariadb-server',
    version: ['mariadbd', '--version'],
  }),
  mongodb: {
    program: {
      binary: 'mongod',
      package: 'mongodb',
      source: 'conda-forge',
      version: ['mongod', '--version'],
    },
    lacksEmulator: true,
    // The first letter is omitted because its case depends on the MongoDB version.
    ready: 'aiting for connections',
    setup(_, { data }) {
      const creates = join(data, 'mongodb');
      return { command: ['sh', '-c', 'mkdir -p "$0"', creates], creates, uses: [] };
    },
    args: ({ data }) => [
      ...['--dbpath', join(data, 'mongodb'), '--bind_ip_all', '--nounixsocket'],
      ...['--wiredTigerCacheSizeGB', '0.25', '--setParameter', 'diagnosticDataCollectionEnabled=false'],
    ],
  },
};

function mysqlRecipe(flavor: Flavor, program: ServerBinary): ServerRecipe {
  return {
    program,
    lacksEmulator: true,
    ready: 'ready for connections',
    user: 'nobody',
    setup(binary, { data }, env) {
      const creates = join(data, flavor);
      return { command: makeMysqlDatabase(flavor, binary, creates, env), creates, uses: [binary] };
    },
    args: ({ data, sockets }) => mysqlFlags(flavor, join(data, flavor), sockets),
  };
}

/** A program as a test names it. */
interface NamedProgram {
  readonly file: string;
  readonly args: readonly string[];
  /** Set for `host.run`. */
  readonly isCommand?: boolean | undefined;
}

/** Matches an argument that only the client programs `mysql` and `mariadb` take. */
const CLIENT_ARGUMENT =
  /^(?!--)|^--(host|user|password|database|execute|protocol|defaults-|no-defaults|login-path|version$|help$)/;

/**
 * Returns the server that a test starts, if it starts one. `mysql` and `mariadb` are the client programs if the test runs them as commands
 * or passes a client's argument. With `directory`, it reads the real disk, and a file there takes precedence over a server without an emulator.
 */
export function serverFor(
  { file, args, isCommand }: NamedProgram,
  directory?: string,
): ServerRecipe | undefined {
  const server = Object.hasOwn(SERVERS, file) ? SERVERS[file] : undefined;
  if (!server?.lacksEmulator) return server;
  const isClient = isCommand || (file !== 'mongodb' && args.some((arg) => CLIENT_ARGUMENT.test(arg)));
  const isFile =
    directory !== undefined && statSync(join(directory, file), { throwIfNoEntry: false })?.isFile();
  return isClient || isFile ? undefined : server;
}

/** The executable of each server. */
export const SERVER_PROGRAMS: Readonly<Record<string, ServerBinary>> = Object.fromEntries(
  Object.entries(SERVERS).map(([name, { program }]) => [name, program]),
);

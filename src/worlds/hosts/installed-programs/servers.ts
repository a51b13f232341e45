import { dirname, join } from 'node:path';
import type { ServerBinary } from '../../../core/world/process-deployment.ts';
import { POSTGRES, postgresFlags } from '../../servers/postgres.ts';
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
};

/** The executable of each server. */
export const SERVER_PROGRAMS: Readonly<Record<string, ServerBinary>> = Object.fromEntries(
  Object.entries(SERVERS).map(([name, { program }]) => [name, program]),
);

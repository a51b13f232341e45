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
 * How `host.start(name)` starts an installed server, traced or in real time. Its data is on the disk that faults hit.
 * Changing a recipe changes the fingerprints of traced runs.
 */
export interface ServerRecipe {
  readonly program: ServerBinary;
  /** Text that the server prints once it accepts requests. */
  readonly ready: string;
  /** The Unix user in real time, for a server that refuses to run as root. */
  readonly user?: string;
  /** Configuration files, keyed by their names in `home`. */
  readonly files?: Readonly<Record<string, string>>;
  /** How the server's data directory is created before its first start. */
  setup?(binary: string, directories: ServerDirectories, env: Readonly<Record<string, string>>): ServerSetup;
  /** The arguments that precede the test's own. */
  args(directories: ServerDirectories): readonly string[];
}

export interface ServerSetup {
  readonly command: readonly [string, ...string[]];
  /** The directory that the command creates. */
  readonly creates: string;
  /** The executables on which the result depends. */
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
      const [programs, creates] = [dirname(binary), join(data, 'postgres')];
      return {
        command: makeDatabase(programs, creates, env),
        creates,
        uses: [join(programs, 'initdb'), binary],
      };
    },
    args: ({ data, sockets }) => postgresFlags(join(data, 'postgres'), sockets),
  },
  redis: {
    program: { binary: 'redis-server', package: 'redis-server' },
    // The case of the first letter depends on the version.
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

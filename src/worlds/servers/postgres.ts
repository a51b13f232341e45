import type { ServerBinary } from '../../core/world/process-deployment.ts';

/** PostgreSQL, with the programs that make its files and talk to it. */
export const POSTGRES: ServerBinary = {
  binary: 'postgres',
  beside: ['initdb', 'pg_ctl', 'psql'],
  package: 'postgresql',
  version: ['postgres', '--version'],
};

/** The line of `pg_hba.conf` that lets every host in, without a password. */
export const OPEN_TO_ALL = 'host all all all trust';

/** Arguments of `initdb` for a server that belongs to this user. */
export function initdbFlags(folder: string, user = 'postgres'): string[] {
  return ['-D', folder, '-U', user, '--auth=trust', '--no-locale', '--encoding=UTF8'];
}

/** Arguments of a server that other hosts can reach, with its Unix socket in the folder `sockets`. */
export function postgresFlags(
  folder: string,
  sockets: string,
  more: Readonly<Record<string, string>> = {},
): string[] {
  const settings = {
    listen_addresses: '*',
    unix_socket_directories: sockets,
    // A few megabytes do for tests, and many servers fit on one machine.
    shared_buffers: '32MB',
    // Files of its own folder: segments in /dev/shm would outlive a killed server.
    dynamic_shared_memory_type: 'mmap',
    ...more,
  };
  return ['-D', folder, ...Object.entries(settings).flatMap(([name, value]) => ['-c', `${name}=${value}`])];
}

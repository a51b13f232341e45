import type { ServerBinary } from '../../core/world/process-deployment.ts';

/** PostgreSQL, with the programs that initialize and query it. */
export const POSTGRES: ServerBinary = {
  binary: 'postgres',
  beside: ['initdb', 'pg_ctl', 'psql'],
  package: 'postgresql',
  version: ['postgres', '--version'],
};

/** The `pg_hba.conf` line that admits every host without a password. */
export const OPEN_TO_ALL = 'host all all all trust';

/** Returns the arguments of `initdb` for a database owned by `user`. */
export function initdbFlags(folder: string, user = 'postgres'): string[] {
  return ['-D', folder, '-U', user, '--auth=trust', '--no-locale', '--encoding=UTF8'];
}

/** Returns the arguments for a server that other hosts can reach, with its Unix socket in the directory `sockets`. */
export function postgresFlags(
  folder: string,
  sockets: string,
  extraSettings: Readonly<Record<string, string>> = {},
): string[] {
  const settings = {
    listen_addresses: '*',
    unix_socket_directories: sockets,
    // Tests need little memory, and this lets many servers fit on one machine.
    shared_buffers: '32MB',
    // Use files in the data directory, because segments in /dev/shm would outlive a killed server.
    dynamic_shared_memory_type: 'mmap',
    ...extraSettings,
  };
  return ['-D', folder, ...Object.entries(settings).flatMap(([name, value]) => ['-c', `${name}=${value}`])];
}

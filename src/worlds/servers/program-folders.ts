// Where a Linux machine has the programs of servers, be it this one or another.
import { dirname } from 'node:path';

/** Where a distribution puts the programs of its packages. */
export const DISTRIBUTION = ['/usr/sbin', '/usr/bin', '/sbin', '/bin'];

/** Where the owner of a machine puts programs. */
export const LOCAL_FOLDERS = ['/usr/local/sbin', '/usr/local/bin'];

/** Folders that a machine has of itself. Some programs are in none that an ordinary user has on the PATH. */
export const SYSTEM_FOLDERS = [...LOCAL_FOLDERS, ...DISTRIBUTION];

/** Folder in which Debian has one for each version of PostgreSQL, with its programs in `bin`. */
export const POSTGRES_VERSIONS = '/usr/lib/postgresql';

/** Folders of other servers that Debian keeps apart; on the PATH are scripts in their place, which want to be root, or nothing. */
export const KEPT_APART = ['/usr/lib/rabbitmq/bin', '/usr/share/zookeeper/bin'];

/** Whether a package of the distribution has brought a file. */
export function isOfDistribution(path: string): boolean {
  return /^\/(s?bin|usr\/(?!local\/))/.test(path);
}

/**
 * The PATH of servers: the machine's own folders, and around them what it takes to find these very files. `namesake` gives the first program with
 * the name of a file in the machine's own folders, or null.
 */
export function pathTo(files: readonly string[], namesake: (file: string) => string | null): string {
  const others = files.filter((file) => namesake(file) !== file);
  // Nothing else that the machine has may come between a server from elsewhere and what came with it.
  const first = others.filter((file) => !isOfDistribution(file) || namesake(file) !== null);
  return [...new Set([...first.map(dirname), ...SYSTEM_FOLDERS, ...others.map(dirname)])].join(':');
}

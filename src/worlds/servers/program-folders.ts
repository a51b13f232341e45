// Where server programs are installed on a local or remote Linux machine.
import { dirname } from 'node:path';

/** The directories of a distribution's programs. */
export const DISTRIBUTION = ['/usr/sbin', '/usr/bin', '/sbin', '/bin'];

/** The directories of locally installed programs. */
export const LOCAL_FOLDERS = ['/usr/local/sbin', '/usr/local/bin'];

/** The standard program directories. A non-root user's PATH may lack some of them. */
export const SYSTEM_FOLDERS = [...LOCAL_FOLDERS, ...DISTRIBUTION];

/** Debian's parent directory of the PostgreSQL versions, each with its programs in `bin`. */
export const POSTGRES_VERSIONS = '/usr/lib/postgresql';

/**
 * The directories of other servers that Debian keeps off the PATH, where there is at most a wrapper script that needs
 * root.
 */
export const KEPT_APART = ['/usr/lib/rabbitmq/bin', '/usr/share/zookeeper/bin'];

/** Whether a file belongs to a package of the distribution. */
export function isOfDistribution(path: string): boolean {
  return /^\/(s?bin|usr\/(?!local\/))/.test(path);
}

/**
 * Builds the PATH of servers: the system directories, plus the directories needed to find exactly these files.
 * `namesake` returns the first program of the same name in the system directories, or null.
 */
export function pathTo(files: readonly string[], namesake: (file: string) => string | null): string {
  const others = files.filter((file) => namesake(file) !== file);
  // These come first, so that a system program cannot shadow a server from elsewhere or its companions.
  const first = others.filter((file) => !isOfDistribution(file) || namesake(file) !== null);
  return [...new Set([...first.map(dirname), ...SYSTEM_FOLDERS, ...others.map(dirname)])].join(':');
}

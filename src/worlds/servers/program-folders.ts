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

/** Debian keeps these server directories off the PATH. The PATH has at most a wrapper script for them, which needs root. */
export const OFF_PATH_FOLDERS = ['/usr/lib/rabbitmq/bin', '/usr/share/zookeeper/bin'];

/** Whether a file belongs to a package of the distribution. */
export function isDistributionFile(path: string): boolean {
  return /^\/(s?bin|usr\/(?!local\/))/.test(path);
}

/**
 * Builds the PATH of servers: the system directories, plus the directories needed to find exactly these files.
 * `systemFileOf` returns the first program of the same name in the system directories, or null.
 */
export function pathTo(files: readonly string[], systemFileOf: (file: string) => string | null): string {
  const nonSystem = files.filter((file) => systemFileOf(file) !== file);
  // Put these directories before the system directories, so that a system program of the same name cannot shadow a
  // server or the programs that come with it.
  const prepended = nonSystem.filter((file) => !isDistributionFile(file) || systemFileOf(file) !== null);
  return [...new Set([...prepended.map(dirname), ...SYSTEM_FOLDERS, ...nonSystem.map(dirname)])].join(':');
}

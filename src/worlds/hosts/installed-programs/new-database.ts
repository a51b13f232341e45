import { initdbFlags, OPEN_TO_ALL } from '../../servers/postgres.ts';

/**
 * The shell script that creates a database. `$0` is PostgreSQL's `bin` directory, `$1` the data directory, and `$2` a
 * statement to run before the server starts. The remaining arguments are flags for initdb.
 */
const INIT_SCRIPT = `
data=$1 statement=$2; shift 2
"$0/initdb" "$@" --no-sync && echo '${OPEN_TO_ALL}' >>"$data/pg_hba.conf" &&
{ [ -z "$statement" ] || echo "$statement" | "$0/postgres" --single -D "$data" postgres; }`;

/** The user and database names, under the variable names of PostgreSQL's container image. The server accepts any password. */
export interface DatabaseNames {
  readonly POSTGRES_USER?: string;
  readonly POSTGRES_DB?: string;
}

/** Returns the command that creates a PostgreSQL data directory. `binDirectory` contains PostgreSQL's executables. */
export function makeDatabase(
  binDirectory: string,
  dataDirectory: string,
  { POSTGRES_USER: user = 'postgres', POSTGRES_DB: name = user }: DatabaseNames,
): [string, ...string[]] {
  const statement = name === 'postgres' ? '' : `CREATE DATABASE "${name.replaceAll('"', '""')}"`;
  return [
    'sh',
    '-c',
    INIT_SCRIPT,
    binDirectory,
    dataDirectory,
    statement,
    ...initdbFlags(dataDirectory, user),
  ];
}

import { initdbFlags, OPEN_TO_ALL } from '../../servers/postgres.ts';

/** `$0`: the folder of PostgreSQL's programs; `$1`: that of the database; `$2`: a statement, run before the server starts; then the flags of initdb. */
const MAKE = `
data=$1 statement=$2; shift 2
"$0/initdb" "$@" --no-sync && echo '${OPEN_TO_ALL}' >>"$data/pg_hba.conf" &&
{ [ -z "$statement" ] || echo "$statement" | "$0/postgres" --single -D "$data" postgres; }`;

/** Names of the user and the database, as variables of PostgreSQL's container image. The server accepts any password. */
export interface DatabaseNames {
  readonly POSTGRES_USER?: string;
  readonly POSTGRES_DB?: string;
}

/** The command that creates the data folder of a PostgreSQL server. `programs`: the folder of PostgreSQL's executables. */
export function makeDatabase(
  programs: string,
  folder: string,
  { POSTGRES_USER: user = 'postgres', POSTGRES_DB: name = user }: DatabaseNames,
): [string, ...string[]] {
  const statement = name === 'postgres' ? '' : `CREATE DATABASE "${name.replaceAll('"', '""')}"`;
  return ['sh', '-c', MAKE, programs, folder, statement, ...initdbFlags(folder, user)];
}

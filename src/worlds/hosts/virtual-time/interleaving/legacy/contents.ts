/** A table with more rows is not compared, because every trial would have to read it. */
export const MAX_ROWS = 5_000;

/** The rows of each table, as JSON. */
export type Tables = Map<string, string[]>;

/** Reads one database. Its methods reject with a `ConnectionError`. */
export interface Contents {
  /** The tables in `skipped` may be left empty. */
  read(skipped: ReadonlySet<string>): Promise<Tables>;
  /** Advances every sequence, as failed inserts do. Serial runs then show which fields hold such IDs. */
  skipIds?(count: number): Promise<void>;
}

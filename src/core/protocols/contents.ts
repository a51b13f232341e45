/** The field of a row that expires by itself, such as a Redis key with a TTL. It holds the time in ISO 8601. */
export const EXPIRY_FIELD = '$expires';

/** `varyIds` advances each sequence by a multiple of this number. */
export const ID_STEP = 1_000;

/** The rows that a table has gained and lost. An update is both. Rows are plain JSON objects. */
export interface TableChanges {
  readonly added: readonly unknown[];
  readonly removed: readonly unknown[];
  /** The columns that hold IDs which the database assigns, or references to them, if `varyIds` cannot advance these IDs. */
  readonly idColumns?: readonly string[] | undefined;
}

/** Reads the state of one database, without changing it or blocking its clients. Its methods reject with a `ConnectionError`. */
export interface Contents {
  /** Remembers the current state. Many trials share this call, so it may read everything. */
  begin(): Promise<void>;
  /** The committed changes since `begin`, by table. It omits unchanged tables, and its cost should not depend on their size. */
  changes(): Promise<Record<string, TableChanges>>;
  /**
   * Advances the i-th sequence, counting from 1, by `variant * i * ID_STEP`, as failed inserts would. Serial runs then show which fields
   * hold the IDs of which sequence. Called at most once, after `begin`.
   */
  varyIds?(variant: number): Promise<void>;
  /** Noun phrases for the data that `changes` cannot see, as in `the table audit, which the user app may not read`. */
  readonly unread: readonly string[];
  /** The tables in which a file was created and then removed or renamed since `begin`, as in an atomic replacement. */
  readonly transient?: readonly string[];
}

/** A connection that Momus itself has opened. */
export interface Channel {
  /**
   * Sends a request, and passes the received data to `read` until that returns a result. `read` gets null at the end of the stream. The
   * request is empty if the server speaks first. Rejects with a `ConnectionError`.
   */
  exchange<T>(request: Uint8Array, read: (bytes: Uint8Array | null) => T | undefined): Promise<T>;
  close(): void;
}

/** A request got no valid response. */
export class ConnectionError extends Error {}

/** How a client has logged in to a database. Plain JSON. */
export interface Login {
  /** Distinguishes the databases of one server. Empty if one `Contents` reads them all. */
  readonly database: string;
  readonly user?: string | undefined;
  /** Set if the client has sent it in plain text. */
  readonly password?: string | undefined;
}

/** A database server, as seen from its own host. */
export interface Server {
  /** Connects to the server's port, over loopback if possible, or to the Unix socket at `path`. A restart closes the channel. */
  connect(path?: string): Channel;
  /** The environment variables of the server's programs, such as `MYSQL_ROOT_PASSWORD`. */
  readonly environment: Readonly<Record<string, string>>;
  /** The passwords in the variables, URLs and flags of the server and of its clients, the most likely first. */
  readonly passwords: readonly string[];
}

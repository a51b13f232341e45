/**
 * The operations of a key-value store in which every change has its own revision.
 *
 * | function | key | argument | result |
 * |---|---|---|---|
 * | `put` | yes | `{ value }`, a value that is written once | `{ revision }` |
 * | `delete` | yes | null | `{ revision, deleted }` |
 * | `batch` | no | `BatchRequest` | `BatchResult` |
 * | `get` | yes | a revision, or null for the current one | `{ revision, value, modified?, version? }`, with the store's current revision |
 * | `scan` | no | `ScanRequest` | `ScanResult` |
 * | `compact` | no | the oldest revision to keep | |
 * | `watch` | no | `WatchRequest` | `WatchResult` |
 * | `poll` | no | `PollRequest` | `PollResult` |
 *
 * `get`, `scan` and `compact` fail with `compacted` or `future-revision` if the store does not have their revision.
 */

/** A transaction. All of its changes have the same revision. */
export interface BatchRequest {
  /** The batch writes only if this key was last modified at this revision; 0 means that the key is absent. */
  readonly guard?: readonly [key: string, modified: number];
  /** Each key at most once. A null value deletes the key. */
  readonly writes: readonly (readonly [key: string, value: unknown])[];
}

export interface BatchResult {
  readonly revision: number;
  /** Whether the guard held. */
  readonly succeeded: boolean;
  /** The keys that existed and were deleted. */
  readonly deleted: readonly string[];
}

/** Reads all keys, in ascending order. */
export interface ScanRequest {
  /** A revision, or null for the current revision. */
  readonly at: number | null;
  /** The maximum number of entries to return. */
  readonly limit?: number;
}

export interface ScanResult {
  /** The store's current revision. */
  readonly revision: number;
  /** The number of keys, regardless of the limit. */
  readonly count: number;
  readonly entries: readonly (readonly [key: string, value: unknown, modified: number, version: number])[];
}

/** Opens a stream with several watches. It replaces the client's previous stream. */
export interface WatchRequest {
  /** A number that is unique in the history. */
  readonly stream: number;
  /** Each watch starts at revision `from` (null: now) and covers `key` (null: all keys). */
  readonly watches: readonly { readonly from: number | null; readonly key: string | null }[];
  /** Whether the client reads only a little at each poll, so that the server has to wait for it. */
  readonly slow?: boolean;
  /** Whether events must include the previous value of their key. */
  readonly previous?: boolean;
}

export interface WatchResult {
  /** The store's revision when each watch was created. */
  readonly created: readonly number[];
  /** Set if the store has no other writers, and each write raises its revision by exactly one. */
  readonly consecutive?: true;
  /** Set if the store compacts on its own, so that the history does not show every compaction. */
  readonly autoCompaction?: true;
}

/** Waits, and takes the messages that the stream has delivered since the previous poll. */
export interface PollRequest {
  readonly stream: number;
  /** How long to wait, ns. */
  readonly wait: number;
  /** Whether to request a progress notification first. */
  readonly progress: boolean;
  /** Whether a slow client reads at full speed from now on. */
  readonly drain?: true;
}

export interface PollResult {
  readonly messages: readonly WatchMessage[];
  /** Whether the stream has ended. */
  readonly closed?: true;
}

/** A change as a watch reports it. The value of a deletion is null. `isCreation` is true if the key was absent before. */
export type WatchEvent = readonly [
  revision: number,
  key: string,
  value: unknown,
  isCreation?: boolean,
  previous?: readonly [modified: number, value: unknown],
];

/** `watch` is an index into the stream's watches. A progress notification without `watch` applies to all watches. */
export type WatchMessage =
  | { readonly watch: number; readonly events: readonly WatchEvent[] }
  | { readonly watch?: number; readonly progress: number }
  | { readonly watch: number; readonly compacted: number };

/** The result of `put`, `delete` and `get`. */
export interface RevisionedResult {
  readonly revision: number;
  readonly deleted?: boolean;
  readonly value?: unknown;
  /** The revision of the key's last change; 0 if the key is absent. */
  readonly modified?: number;
  /** The number of writes to the key since it was created; 0 if the key is absent. */
  readonly version?: number;
}

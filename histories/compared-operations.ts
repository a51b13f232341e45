// The operations of the workload `compare`, as a history records them.

/** The argument of `request`. Its other fields are the server's own, and must be plain JSON data. */
export interface ApiRequest {
  /** The name of the command. Reports count which commands have succeeded. */
  readonly command: string;
  readonly [field: string]: unknown;
}

/**
 * The contents of a server. The name of an entry should be its kind followed by its own name, as in `table users`, because
 * findings are grouped by the first word.
 */
export type Contents = Readonly<Record<string, unknown>>;

/**
 * Behaviour that a server's documentation permits, and that explains a difference after a fault. `unsynced-writes`: a power loss or a
 * disk error may lose acknowledged writes. `stale-responses`: in a cluster, a former leader may respond, or a new one that lags.
 */
export type ApiCaveat = 'unsynced-writes' | 'stale-responses';

export const API_CAVEATS: readonly ApiCaveat[] = ['unsynced-writes', 'stale-responses'];

/** The result of `describe`. */
export interface Described {
  /** The description of each command, by its name. */
  readonly commands: Readonly<Record<string, unknown>>;
  /** Whether a reference node repeats the requests. */
  readonly hasReference: boolean;
}

/** The result of `request`. */
export interface Responded {
  readonly response: unknown;
  /** The response of the reference node, if it has received the request. */
  readonly reference?: { readonly response: unknown };
}

/** The result of `compare`. */
export interface ComparedContents {
  /** The number of entries that are equal in `actual` and all of `expected`, and are omitted there. */
  readonly equal: number;
  readonly actual: Contents;
  /** The contents of the reference node. A second element has them after the latest indeterminate request. */
  readonly expected: readonly Contents[];
  /** Whether the server has confirmed that no earlier request can still take effect. */
  readonly isFenced: boolean;
}

/** The argument of `verify`, which native runs and their scripts use to check the contents between two requests. */
export interface Verification {
  /** Also compares the contents with those after a clean restart or a kill of all nodes, or with those of a server on a copy of the files. */
  readonly after?: 'restart' | 'kill' | 'copy' | undefined;
  /** Whether to close the client and wait for the server's fence first. */
  readonly fence?: boolean | undefined;
  /** If set, the contents count only once two dumps this many ms apart are equal. */
  readonly pause?: number | undefined;
}

/** The result of `verify`. */
export interface Verified {
  /** The number of comparisons. */
  readonly compared: number;
  /** The entries in which a node differs from `replica`, or else from its own contents before the recovery. */
  readonly difference?: {
    readonly node: string;
    readonly replica?: string;
    readonly actual: Contents;
    readonly expected: Contents;
  };
}

/** The argument of `maintain`, which runs a maintenance operation between two requests. */
export interface Maintenance {
  readonly operation: string;
  /** Seeds the operation's random choices. */
  readonly seed: number;
}

/** The result of `maintain`. */
export interface Maintained {
  /** Why the operation has failed, which is no violation. */
  readonly error?: string | undefined;
  /** The corrupt data that it has found. */
  readonly corruption?: string | undefined;
}

/** Whether a response is a rejection, which it shows with the field `error` or `_error`. */
export function isRejection(response: unknown): boolean {
  return typeof response === 'object' && response !== null && ('error' in response || '_error' in response);
}

/** Whether a response has fields, but none that is compared. */
export function isVolatile(response: unknown): boolean {
  const names = typeof response === 'object' && response !== null ? Object.keys(response) : [];
  return names.length > 0 && names.every((name) => name.startsWith('_'));
}

/** Returns a response or contents as JSON data with sorted fields, without the fields whose names begin with `_`. */
export function comparable(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(comparable);
  if (typeof value === 'bigint') return String(value);
  if (typeof value !== 'object' || value === null) return value;
  const fields = Object.entries(value).filter(([name, part]) => !name.startsWith('_') && part !== undefined);
  return Object.fromEntries(
    fields.sort(([a], [b]) => (a < b ? -1 : 1)).map(([name, part]) => [name, comparable(part)]),
  );
}

/** Whether two responses, or two contents, are equal in all compared fields. */
export function isSame(a: unknown, b: unknown): boolean {
  return JSON.stringify(comparable(a)) === JSON.stringify(comparable(b));
}

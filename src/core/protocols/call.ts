/** The name that stands for all data of a server. A call that cannot be classified, such as a script, may touch anything. */
export const ANYTHING = '*';

/** The tables, keys, collections or files that a call touches. A table has no schema in its name, since statements may omit it. */
export interface Access {
  readonly reads: readonly string[];
  readonly writes: readonly string[];
  readonly locks: readonly string[];
}

/** A request of a program to a server or to its disk. Logins, pings and the preparation of statements are not calls. Plain JSON. */
export interface Call extends Access {
  /** The statement or the command, on one line. It never contains the password of a login. */
  readonly text: string;
  /** The values of the statement's placeholders. Long values are truncated. */
  readonly parameters?: readonly unknown[] | undefined;
  /** The text without its literals and IDs, which is the same whenever one line of a program makes the call. */
  readonly pattern: string;
  /** `uncommitted` is a write inside a transaction. The commit of such writes is a `write`, and lists them all in `writes`. */
  readonly effect: 'none' | 'uncommitted' | 'write';
  /** The call's part in a transaction that spans several calls. */
  readonly transaction?: 'begin' | 'inside' | 'commit' | 'rollback' | undefined;
  /** The time after which the lock that this call takes expires, in ms, as with `SET NX PX`. */
  readonly lease?: number | undefined;
}

/** The outcome of a call. Its accesses replace those of the call, if only the outcome shows them. Plain JSON. */
export interface CallResult extends Partial<Access> {
  /** The number of rows, documents or elements that were returned or changed. */
  readonly rows?: number | undefined;
  /** A short response that is not a count, such as `OK` or `201`. */
  readonly text?: string | undefined;
  /** The error's code and message. */
  readonly error?: string | undefined;
}

/** A message that another host has received completely and accepted, such as a payment or an email. */
export interface Delivery {
  /** Plain JSON. */
  readonly content: unknown;
  /** Deliveries with the same key take effect once. */
  readonly idempotencyKey?: string | undefined;
  /** Set if it replaces these fields of a resource, so that only the last such delivery lasts. Without `fields`, it deletes the resource. */
  readonly replaces?: { readonly resource: string; readonly fields?: string } | undefined;
  /** Whether it may only ask the host for data. This changes while the response arrives. */
  readonly mayBeQuery?: boolean;
  /** Set if the host only passes it on to its subscribers. */
  readonly isPublished?: true | undefined;
}

/** The fields of a call that decide what it conflicts with, and its two hosts. */
export interface CallAccess extends Access, Pick<Call, 'pattern' | 'effect'> {
  readonly from: string;
  readonly to: string;
}

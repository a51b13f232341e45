/** The properties of an operation by which nemeses and campaigns choose faults, and the recovery check repeats it. */
export interface Traits {
  /** It never changes the system's data. Nemeses wait for the other operations, so changing this changes what seeds do. */
  readonly readOnly?: boolean;
  /** Later operations or the passage of time soon erase its effect, so a workload with it seldom notices a lost write. */
  readonly hidesLosses?: boolean;
  /** It performs several steps atomically. */
  readonly isTransaction?: boolean;
  /** A healthy node often rejects it because of concurrent operations. Transactions need not declare this. */
  readonly mayConflict?: boolean;
  /** It depends on earlier operations of its client, such as those on a lock or a subscription, so a new client cannot repeat it. */
  readonly needsSession?: boolean;
  /** Returns the lock that a success holds against other clients. `result` is undefined if the outcome is indeterminate. */
  readonly holds?: (result: unknown) => Hold;
}

/** A lock on the key of an operation. */
export interface Hold {
  /** When it expires, in ns from its invocation. Undefined if it has no known expiry. */
  readonly lease: number | undefined;
  /** The operation that ends it earlier. */
  readonly release: { readonly f: string; readonly value: unknown };
}

/** The contract of one function of a workload. Shapes use the notation of `matcherOf`. */
export interface Operation extends Traits {
  /** The kind of object that the key names. Absent if the operation has no key. */
  readonly key?: string;
  /** The shape of the invocation's `value`. Default: null. */
  readonly takes?: string;
  /** The shape of the `value` of an `ok` completion. Absent if the client returns none. */
  readonly returns?: string;
  /** Whether a client program may omit the result, although `returns` does not list null. */
  readonly isResultOptional?: boolean;
  /** The errors of a `fail` completion that checkers treat as observations, or that the workload expects. */
  readonly fails?: readonly string[];
  readonly about: string;
}

/** The contract between a workload and a client. */
export interface Contract {
  readonly operations: Readonly<Record<string, Operation>>;
  /**
   * Set if the workload computes with its results, so that integers beyond 2^53 are rounded instead of kept as text. Rounding
   * does no harm to `times`, but makes distinct `positions` equal.
   */
  readonly computesWith?: 'times' | 'positions';
  /** Shapes that the operations refer to by name, each with its meaning. */
  readonly types?: Readonly<Record<string, readonly [shape: string, about: string]>>;
}

/** The named shapes of a contract, for `matcherOf`. */
export function shapesOf({ types = {} }: Contract): Record<string, string> {
  return Object.fromEntries(Object.entries(types).map(([name, [shape]]) => [name, shape]));
}

/** Nanoseconds since the run began: an integer, exact in a JS number for 104 days. */
export type Nanos = number;

/** A client's process number, or `nemesis`. A process has at most one operation in progress. */
export type Process = number | 'nemesis';

/**
 * The type of an event, as in Jepsen. `invoke` begins an operation. `ok`: it took effect. `fail`: it
 * definitely did not. `info`: it may take effect, now or at any later time.
 */
export type OpType = 'invoke' | 'ok' | 'fail' | 'info';

/** Identifies one of several independent objects, such as a register. */
export type Key = string | number;

/** One event of a history: an invocation or a completion, with the same fields as in Jepsen. */
export interface Op {
  readonly index: number;
  readonly time: Nanos;
  readonly process: Process;
  readonly type: OpType;
  /** The function, such as `read` or `write`. */
  readonly f: string;
  /** The argument of an invocation, or the result of a completion. */
  readonly value: unknown;
  readonly key?: Key | undefined;
  /** The node that the client talked to. */
  readonly node?: string | undefined;
  /** Why a completion is `fail` or `info`: a short code. */
  readonly error?: string | undefined;
  /** Extra fields added by the tool that recorded the event. */
  readonly marks?: Marks | undefined;
}

/**
 * Why a working system rejects an operation. `condition`: the data does not meet the operation's condition, as in a
 * compare-and-set mismatch. `contention`: another client holds a resource, which must become free eventually. `decision`: the
 * rejection is a valid result, such as the abort of an atomic commitment.
 */
export type Rejection = 'condition' | 'contention' | 'decision';

/** Additional fields that only some events have. */
export interface Marks {
  /** Whether a read is a final read, made after the system has settled (Maelstrom's `:final?`). */
  readonly final?: true | undefined;
  /** The operation's position in its session. `link` is the previous operation's position, or `init` (Jepsen's `causal`). */
  readonly position?: unknown;
  readonly link?: unknown;
  /** Set for an HTTP request that a function test sent outside `record(...)`. Checkers do not see such operations. */
  readonly request?: true | undefined;
  /** Set if the client declared that this `fail` completion is a normal response. */
  readonly rejection?: Rejection | undefined;
  /** Set if the event's text is one of Momus's own messages, such as a counterexample. Fingerprints use this code in place of the text. */
  readonly messageCode?: MessageCode | undefined;
}

/**
 * Identifies one of Momus's own messages regardless of its wording: a checker's failure in `check(...)`, or a
 * reason why Momus failed a test.
 */
export type MessageCode = `check:${string}` | 'test-timeout' | 'test-stuck' | 'test-exit-code';

/** An event before the history gives it its index. */
export type OpEvent = Omit<Op, 'index'>;

/** The code of an invocation in the `type` column. */
export const INVOKE = 0;
/** The code of an `ok` completion in the `type` column. */
export const OK = 1;
/** The code of a `fail` completion in the `type` column. */
export const FAIL = 2;
/** The code of an `info` (indeterminate) completion in the `type` column. */
export const INFO = 3;

/** Names of the numeric codes in the `type` column. */
export const OP_TYPES: readonly OpType[] = ['invoke', 'ok', 'fail', 'info'];

/** The code in the `type` column for each event type. */
export const TYPE_CODE: Readonly<Record<OpType, number>> = { invoke: INVOKE, ok: OK, fail: FAIL, info: INFO };

/** The nemesis in the `process` column. */
export const NEMESIS = -1;

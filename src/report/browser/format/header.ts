import type { TableName } from './tables.ts';

/** The version of a page's data format. `momus serve` also shows pages that other releases wrote. */
export const PAGE_VERSION = 1;

/** The header of a page's data, which is read before any table is unpacked. Its strings are untrusted, and must only be shown as text. */
export interface Header {
  readonly version: typeof PAGE_VERSION;
  readonly title: string;
  readonly valid: boolean | 'unknown';
  /** The test's settings, and the versions that ran it. */
  readonly facts: readonly Fact[];
  readonly findings: readonly Finding[];
  /** The likely causes of the violations, such as an unsynced file. */
  readonly hints?: readonly string[] | undefined;
  readonly checks: readonly Check[];
  /** The blind spots: reasons why a run without a violation may prove little. */
  readonly doubts: readonly string[];
  /** Accepted blind spots, and inherent limits of the world. */
  readonly remarks?: readonly string[];
  readonly commands: readonly Command[];
  /** When the failure became inevitable, if `momus why` was run. */
  readonly turn?: Turn | undefined;
  /** The trail of a lost value, if one was traced. */
  readonly trail?: Trail | undefined;
  /** The end of the run, in ns. */
  readonly end: number;
  /** Whether times are real timestamps, as opposed to event numbers. */
  readonly timed: boolean;
  /** The statistics that the terminal prints. Absent in pages of releases up to 0.9. */
  readonly counts?: Counts | undefined;
  /** In a large run, only the messages within this time (ns) of a counterexample are kept. Null if all messages are kept. */
  readonly near: number | null;
  /** The number of log lines that were too far from a violation to fit in the page. */
  readonly omittedLogLines?: number | undefined;
  /** Whether log lines were read from files, and timed by their own timestamps. An earlier or untimed line has the time 0. */
  readonly hasStoredLogs?: true | undefined;
  readonly nodes: readonly string[];
  /** The indexes of each group's nodes, in a system with roles. */
  readonly groups?: readonly (readonly number[])[] | undefined;
  readonly processes: readonly Process[];
  readonly functions: readonly string[];
  readonly keys: readonly string[];
  readonly messageKinds: readonly string[];
  /** The names of the fields in the nodes' exposed state. */
  readonly fields: readonly string[];
  readonly faults: readonly Fault[];
  readonly downs: readonly Down[];
  /** Whether traced programs changed files. Their syncs and their output are then in the trace. */
  readonly hasTracedDisks?: true | undefined;
  readonly tables: Readonly<Record<TableName, Packed>>;
  /** The layout of the string table: the number of strings, the size in bytes of their encoded lengths, and the size of their contents. */
  readonly texts: { readonly rows: number; readonly lengths: number; readonly bytes: number };
}

export interface Counts {
  readonly operations?: number | undefined;
  readonly faults?: number | undefined;
  readonly messages?: number | undefined;
}

/** The moment after which a failure was inevitable, found by branching the run with different randomness at various times. */
export interface Turn {
  /** Null if no single moment made the difference. */
  readonly time: number | null;
  /** The conclusion and its evidence. */
  readonly text: readonly string[];
  /** For each branch point in time order, how many of its branches failed. */
  readonly shares: readonly { readonly at: number; readonly failed: number; readonly runs: number }[];
}

export interface Trail {
  readonly title: string;
  /** `node` is empty for a step of the client. */
  readonly steps: readonly { readonly time: number; readonly node: string; readonly text: string }[];
  readonly conclusion: readonly string[];
}

export type Fact = readonly [name: string, value: string];
export type Command = readonly [does: string, command: string];

/** The layout of a table in the page: its row count, the size of each column in bytes, and the multiplier for times. */
export interface Packed {
  readonly rows: number;
  readonly bytes: readonly number[];
  readonly scale: number;
}

/** The name of a finding's message field. Stored pages depend on it. */
export const MESSAGE = 'told';

/** One violation: its description, and the operations of its counterexample. */
export interface Finding {
  readonly checker: string;
  /** The standard name of the anomaly: `stale-read`. */
  readonly kind: string;
  /** A one-line definition of the kind. Empty if the kind is unknown. */
  readonly meaning: string;
  /** The checker's message, as text interleaved with mentions of the operations in `ops`. */
  readonly [MESSAGE]: readonly (string | Mention)[];
  /** The indexes of the operations, in order of invocation. */
  readonly ops: readonly number[];
  /** The name by which the message refers to each operation of `ops`, such as `T51`. Empty for an unnamed operation. */
  readonly names: readonly string[];
  /** The operations that only establish how the other operations are ordered. They may have happened much later. */
  readonly witnesses: readonly number[];
  /** The keys of the objects involved. */
  readonly keys: readonly string[];
  /** The dependencies that rule out a valid order of the operations. */
  readonly edges: readonly Edge[];
  /** The entries of node logs that show the violation. `ops` has the operations that read those logs. */
  readonly logged: readonly Logged[];
  /** The stack trace, if a program failed. */
  readonly stack: readonly string[];
  /** The node and time of a violation that is a single event, such as a crash or a failed invariant. Otherwise null. */
  readonly event: { readonly node: number; readonly time: number } | null;
  /** For an invariant: when it last held, in ns. `ops` are the operations since then. Absent in pages of older releases. */
  readonly since?: number | undefined;
  /** The values that the violation involves. */
  readonly values?: readonly string[] | undefined;
  readonly loss?: Loss | undefined;
  /** The indexes of the faults that may have caused it, likeliest first. Default: the faults active during `ops`. */
  readonly suspects?: { readonly title: string; readonly faults: readonly number[] } | undefined;
  /** In a test of servers, it replaces the list of faults. */
  readonly timeline?: Timeline | undefined;
  /** Whether the run's trail is about the value that this violation lost. Absent in pages of older releases. */
  readonly hasTrail?: boolean | undefined;
}

/** A written value that went missing, and the interval in which it did. */
export interface Loss {
  readonly value: string;
  /** The end of its write, or the start of the last read that returned it, in ns. */
  readonly after: number;
  /** The end of the next read, in ns. */
  readonly before: number;
}

/** The faults, leaders and evidence of a violation in order, and the logs of stuck nodes. */
export interface Timeline {
  readonly entries: readonly {
    readonly time: number;
    readonly kind: string;
    readonly text: string;
    readonly until?: number | undefined;
  }[];
  readonly logs: Readonly<Record<string, readonly string[]>>;
}

export interface Mention {
  readonly op: number;
  readonly text: string;
}

/** An entry in a node's own log. */
export interface Logged {
  /** The operation that read the log. */
  readonly op: number;
  readonly node: number;
  /** For example `deliver 66`. Empty if the log has no such entry. */
  readonly text: string;
  /** The time of the entry in ns, or null if it is unknown. */
  readonly time: number | null;
}

export interface Edge {
  readonly from: number;
  readonly to: number;
  readonly kind: string;
  readonly text: string;
}

export interface Check {
  readonly name: string;
  /** `vacuous`: it has passed, but compared nothing. */
  readonly valid: boolean | 'unknown' | 'vacuous';
  readonly text: string;
}

export interface Process {
  readonly name: string;
  /** The lane in which the process is drawn. A process that replaces another process takes over its lane. */
  readonly lane: number;
  /** The index of the node on which it runs, if it is a program of a function test. It is -1 for a separate client. */
  readonly home: number;
}

export interface Fault {
  readonly kind: string;
  readonly text: string;
  /** The files that the fault has damaged, if any. */
  readonly damaged?: string | undefined;
  /** Whether it was never repaired. `end` is then the end of the run. */
  readonly isPermanent?: boolean | undefined;
  /** The indexes of the affected nodes. Empty for a fault of links. */
  readonly nodes: readonly number[];
  readonly begin: number;
  readonly end: number;
}

/** A period in which a node was not running. */
export interface Down {
  readonly node: number;
  readonly begin: number;
  readonly end: number;
  readonly why: 'killed' | 'crashed' | 'stopped' | 'paused';
}

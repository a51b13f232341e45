import type { TableName } from './tables.ts';

/** The version of what a page holds of a run. `momus serve` also shows pages that other releases have written. */
export const PAGE_VERSION = 1;

/** The header of a page, read before a single table is unpacked. Texts may hold anything: they are shown, never run. */
export interface Header {
  readonly version: typeof PAGE_VERSION;
  readonly title: string;
  readonly valid: boolean | 'unknown';
  /** The test's settings, and the versions that ran it. */
  readonly facts: readonly Fact[];
  readonly findings: readonly Finding[];
  readonly checks: readonly Check[];
  /** Why a run without a violation may prove little. */
  readonly doubts: readonly string[];
  /** Accepted blind spots, and standing limits of the world. */
  readonly remarks?: readonly string[];
  readonly commands: readonly Command[];
  /** When the failure became inevitable, where that was looked for. */
  readonly turn?: Turn | undefined;
  /** The trail of a lost value, where it was followed. */
  readonly trail?: Trail | undefined;
  /** When the run was over, ns. */
  readonly end: number;
  /** Whether times are times, and not only the numbers of events. */
  readonly timed: boolean;
  /** Only messages within this time (ns) of a proof are kept; null: all are. */
  readonly near: number | null;
  readonly nodes: readonly string[];
  readonly processes: readonly Process[];
  readonly functions: readonly string[];
  readonly keys: readonly string[];
  readonly messageKinds: readonly string[];
  /** Names of the fields that are known of nodes' memories. */
  readonly fields: readonly string[];
  readonly faults: readonly Fault[];
  readonly downs: readonly Down[];
  readonly tables: Readonly<Record<TableName, Packed>>;
  /** How many texts there are, and how many bytes their lengths and they themselves take. */
  readonly texts: { readonly rows: number; readonly lengths: number; readonly bytes: number };
}

/** The moment after which a failure was inevitable, found by branches of the run: they start at a moment and have other randomness from there on. */
export interface Turn {
  /** Null: no single moment made the difference. */
  readonly time: number | null;
  /** The answer, and what it rests on. */
  readonly text: readonly string[];
  /** How many branches from a moment failed, in the order of time. */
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

/** A table within the page: its rows, the bytes of each column, and by what times must be multiplied. */
export interface Packed {
  readonly rows: number;
  readonly bytes: readonly number[];
  readonly scale: number;
}

/** The field of a finding that holds its message, by the name that it has in stored pages. */
export const MESSAGE = 'told';

/** One violation: in words, and the few operations that prove it. */
export interface Finding {
  readonly checker: string;
  /** The field's name for it: `stale-read`. */
  readonly kind: string;
  /** The meaning of the kind in a line; empty where the name is not known. */
  readonly meaning: string;
  /** The checker's own sentences; operations among the words are those of `ops`. */
  readonly [MESSAGE]: readonly (string | Mention)[];
  /** Operations by their numbers, in the order in which they began. */
  readonly ops: readonly number[];
  /** Names of the operations in the message, where they have any: `T51`. */
  readonly names: readonly string[];
  /** Operations that only show how the others are related, perhaps much later. */
  readonly witnesses: readonly number[];
  /** The objects that it is about. */
  readonly keys: readonly string[];
  /** Why the operations can't have had an order. */
  readonly edges: readonly Edge[];
  /** Entries of nodes' own logs that prove it; `ops` has the operations that read these logs. */
  readonly logged: readonly Logged[];
  /** Of a program that went wrong: the lines that say where. */
  readonly stack: readonly string[];
  /** Where and when it showed, if no operation proves it. */
  readonly event: { readonly node: number; readonly time: number } | null;
  /** Of a broken promise: when it held last, ns; `ops` are of the time from then on. Absent in pages of older releases. */
  readonly since?: number | undefined;
  /** The values that it speaks of. */
  readonly values?: readonly string[] | undefined;
  /** The faults that may have caused it, by their numbers, the most likely first. Absent: those that were active during `ops`. */
  readonly suspects?: { readonly title: string; readonly faults: readonly number[] } | undefined;
}

export interface Mention {
  readonly op: number;
  readonly text: string;
}

/** An entry in a node's own log. */
export interface Logged {
  /** The operation that read it. */
  readonly op: number;
  readonly node: number;
  /** `deliver 66`; empty: the log has no such entry. */
  readonly text: string;
  /** The time of the entry, ns; null where it is not known. */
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
  readonly valid: boolean | 'unknown';
  readonly text: string;
}

export interface Process {
  readonly name: string;
  /** The lane that it is drawn in: processes that follow each other share one. */
  readonly lane: number;
  /** The node that it lives on, where it is a program of a test and no client beside the nodes; else -1. */
  readonly home: number;
}

export interface Fault {
  readonly kind: string;
  readonly text: string;
  /** The nodes that it hit, by their numbers; none: links. */
  readonly nodes: readonly number[];
  readonly begin: number;
  readonly end: number;
}

/** A time in which a node did nothing. */
export interface Down {
  readonly node: number;
  readonly begin: number;
  readonly end: number;
  readonly why: 'killed' | 'crashed' | 'stopped' | 'paused';
}

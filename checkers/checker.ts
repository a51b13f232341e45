import type { History } from '../histories/history.ts';
import type { Key, Op } from '../histories/op.ts';
import type { Part } from './history/phrase.ts';

/** `unknown`: the budget ran out, or the checker itself failed. */
export type Validity = true | false | 'unknown';

/** Why one operation of a proof must come before another. */
export interface Edge<Text = string> {
  /** The events that stand for the two operations in `ops`. */
  readonly from: number;
  readonly to: number;
  /**
   * The field's name for the dependency (Adya 1999, section 3.1): `ww`: `to` replaced what `from` wrote; `wr`: `to` read it; `rw`:
   * `from` read what `to` replaced. `process`: one process did them in this order; `realtime`: `from` was over before `to` began;
   * `causal`: `to` followed from `from` through others.
   */
  readonly kind: 'ww' | 'wr' | 'rw' | 'process' | 'realtime' | 'causal';
  /** How that shows, in a sentence. */
  readonly text: Text;
}

/** An entry in the log that a node keeps of what it did, as a `log` operation read it. */
export interface LogEntry {
  /** The event that holds the log, a list. */
  readonly event: number;
  /** The entry's place in it, from 0. */
  readonly place: number;
}

/** One proof that a history breaks its promise. */
export interface Anomaly {
  /** The field's name for it: `G1c`, `stale-read`, `lost`, `nonlinearizable` ... */
  readonly kind: string;
  /** A sentence or a few for a person who has never read the code. */
  readonly message: string;
  /** The message in parts, where it names operations: with them a report links the words to what they speak of. */
  readonly parts?: readonly Part[] | undefined;
  /** Positions of the events that prove it in the whole history, the fewest that do. */
  readonly ops: readonly number[];
  readonly key?: Key | undefined;
  /** All objects that the proof is about, where its operations may have touched others too. */
  readonly keys?: readonly Key[] | undefined;
  /** Where the proof is a cycle, its edges: each begins where the one before it ends, the first where the last ends. */
  readonly edges?: readonly Edge[] | undefined;
  /** The ones among `ops` that only show how the others are related. They may have happened long before or after them. */
  readonly witnesses?: readonly number[] | undefined;
  /** Where the proof is in nodes' logs, the entries that it is about. */
  readonly entries?: readonly LogEntry[] | undefined;
  /** Of a broken promise: the last moment at which it is known to have held, ns; 0: it never did. `ops` also has the last operations from then on. */
  readonly since?: number | undefined;
  /** The values that it speaks of, by which its operations and the lines of logs about them can be found. */
  readonly values?: readonly string[] | undefined;
  /** Of a program that went wrong: the lines of its code, or of its log, that say where. Of a broken promise: its details, where they are long. */
  readonly stack?: readonly string[] | undefined;
}

/** The findings of a checker. Plain data. */
export interface Verdict {
  readonly checker: string;
  readonly valid: Validity;
  /** The class of property that was checked, where it is not safety. */
  readonly property?: 'liveness' | undefined;
  /** Smallest proof first. */
  readonly anomalies: readonly Anomaly[];
  readonly counts: Readonly<Record<string, number>>;
  /** Blind spots, which are the reasons why a pass may mean little: no read saw a value, a function never succeeded ... */
  readonly vacuous: readonly string[];
  /**
   * Goals that some run of a test should reach: for each the sentence that is true as long as none has, and whether this run did. A pass of many
   * means little where none did.
   */
  readonly reached?: Readonly<Record<string, boolean>> | undefined;
  /** When `unknown`: what stopped the checker, and how far it had come. */
  readonly reason?: string | undefined;
  /** Measurements in sentences, for a person. */
  readonly notes?: readonly string[] | undefined;
  /** Further measurements, as plain data for reports. */
  readonly details?: Readonly<Record<string, unknown>> | undefined;
}

/** How much a checker may spend. Steps, not seconds, so that `unknown` is reproducible. */
export interface Budget {
  readonly steps: number;
  /** Bytes of memo tables and the like, estimated by the checker. */
  readonly bytes: number;
}

export const DEFAULT_BUDGET: Budget = { steps: 50_000_000, bytes: 1 << 30 };

export interface CheckOptions {
  readonly budget: Budget;
}

/** A pure function of a history. */
export interface Checker {
  readonly name: string;
  readonly about: string;
  /** The functions whose operations it needs to see. A history of clients that did none of them can't be judged. Absent: any will do. */
  readonly looksAt?: readonly string[] | undefined;
  /** The functions whose operations it verifies, if these differ from `looksAt`; `*` stands for all. Any other operation is a blind spot. */
  readonly covers?: readonly string[] | undefined;
  check(history: History, options: CheckOptions): Verdict;
  /** Judges a test while it runs. Absent where it takes the whole history with its final reads. */
  online?(): OnlineChecker;
}

/** Judges a history while it comes into being. */
export interface OnlineChecker {
  /** Takes the next event; an anomaly as soon as one is found, after which no more events are wanted. */
  observe(op: Op): Anomaly | null;
}

import type { History } from '../histories/history.ts';
import type { Key, Op } from '../histories/op.ts';
import type { Part } from './history/phrase.ts';

/** A checker's result: true (valid), false (invalid), or `unknown` if it could not decide. */
export type Validity = true | false | 'unknown';

/** A dependency in a cycle: the reason why one operation must precede another. */
export interface Edge<Text = string> {
  /** The events that represent the two operations in `ops`. */
  readonly from: number;
  readonly to: number;
  /**
   * The type of dependency (Adya 1999, section 3.1). `ww`: `to` overwrote what `from` wrote. `wr`: `to` read
   * it. `rw`: `from` read what `to` overwrote. `process`: one process ran them in this order. `realtime`:
   * `from` completed before `to` began. `causal`: `to` depends on `from` transitively.
   */
  readonly kind: 'ww' | 'wr' | 'rw' | 'process' | 'realtime' | 'causal';
  /** The evidence for the dependency, in a sentence. */
  readonly text: Text;
}

/** An entry in a node's log, as returned by a `log` operation. */
export interface LogEntry {
  /** The event that holds the log, a list. */
  readonly event: number;
  /** The entry's index in that list. */
  readonly place: number;
}

/** Something that a node did, which is not an event of the history. */
export interface NodeEvent {
  readonly node: string;
  readonly time: number;
  /** A phrase that follows the node's name: `reports applied 9 = a7a3`. */
  readonly text: string;
}

/** One violation, with a counterexample from the history. */
export interface Anomaly {
  /** The name of the anomaly: `G1c`, `stale-read`, `lost`, `nonlinearizable` ... */
  readonly kind: string;
  /** Distinguishes anomalies of one kind that different bugs cause. A campaign reports each subtype as a finding of its own. */
  readonly subtype?: string | undefined;
  /** The tables, keys or files on which the calls of a trial conflict. It distinguishes the bugs of one subtype. */
  readonly conflict?: string | undefined;
  /** The subtypes that earlier releases may have given this anomaly, so that their known findings stay known. */
  readonly formerSubtypes?: readonly string[] | undefined;
  /** An explanation in one or a few sentences. Its wording may change in any release. */
  readonly message: string;
  /** The message split into text and references to operations, which reports turn into links. */
  readonly parts?: readonly Part[] | undefined;
  /**
   * If acknowledged data is permanently lost and `kind` does not say so, a sentence that reports put before
   * the message.
   */
  readonly loss?: string | undefined;
  /** The counterexample: a minimal set of events, as indices into the whole history. */
  readonly ops: readonly number[];
  /** For an assertion across nodes or a check after a restore: the observations that show it, in order. */
  readonly observations?: readonly NodeEvent[] | undefined;
  readonly key?: Key | undefined;
  /** The keys involved in the violation. The operations may have touched other keys too. */
  readonly keys?: readonly Key[] | undefined;
  /** If the counterexample is a cycle, its edges in order. */
  readonly edges?: readonly Edge[] | undefined;
  /** The subset of `ops` that only establishes the order of the other operations. These events may be much earlier or later. */
  readonly witnesses?: readonly number[] | undefined;
  /** If the counterexample is in the nodes' logs, the entries involved. */
  readonly entries?: readonly LogEntry[] | undefined;
  /**
   * For a violated invariant: the last time it was known to hold, in ns, or 0 if it never held. `ops` then
   * includes the most recent operations after that time.
   */
  readonly since?: number | undefined;
  /** Values involved in the violation, used to find related operations and log lines. */
  readonly values?: readonly string[] | undefined;
  /** For `crashed` and `failed`: the error in the program's own words, or the code of a message of Momus, such as `test-timeout`. */
  readonly error?: string | undefined;
  /** For a crash without a message, or with a server's own bug report: its top frames, if any are known. */
  readonly frames?: readonly string[] | undefined;
  /** For `crashed`: the `error` that earlier releases gave it, so that their known findings stay known. */
  readonly formerError?: string | undefined;
  /** For `crashed`: the number of crashes with this cause, if there are several. */
  readonly times?: number | undefined;
  /** If these crashes are failed restarts: the first event of the crashes that preceded them. */
  readonly restartAfter?: number | undefined;
  /** For `crashed` and `failed`: the source location, such as `shop.test.mjs:12:5`. */
  readonly at?: string | undefined;
  /** For a crash: the stack trace or log lines. For a violated invariant: its details, if they are long. */
  readonly stack?: readonly string[] | undefined;
}

/** Something that a passing run did not verify. */
export interface BlindSpot {
  /** The stable name by which a test accepts it: `unverified-writes`, `idle-nemesis:kill`. */
  readonly name: string;
  /** Its description, which may change in any release. */
  readonly text: string;
}

/** A blind spot that the test has accepted. */
export interface AcceptedBlindSpot extends BlindSpot {
  /** The reason that the test gave. */
  readonly reason: string;
}

/** How many observations a checker compared with what its property allows. */
export interface Compared {
  readonly count: number;
  /** A noun in the singular: `read`, `transaction`. */
  readonly unit: string;
}

/** Facts about the nodes of a run that its history lacks. Reports build a timeline from them. */
export interface ClusterFacts {
  readonly nodes: number;
  /** The periods in which a node answered that it leads. */
  readonly leaders: readonly { readonly node: string; readonly begin: number; readonly end?: number }[];
  /** The elections that nodes have logged. `term` includes its noun, as in `epoch 3`. */
  readonly elections?:
    | readonly { readonly node: string; readonly time: number; readonly term: string }[]
    | undefined;
  /** If servers may be stuck: an excerpt of each node's output since its last start. */
  readonly logs?: Readonly<Record<string, readonly string[]>> | undefined;
}

/** The findings of a checker. Plain data. */
export interface Verdict {
  readonly checker: string;
  readonly valid: Validity;
  /** The class of property that was checked, where it is not safety. */
  readonly property?: 'liveness' | undefined;
  /** The violations, smallest counterexample first. */
  readonly anomalies: readonly Anomaly[];
  readonly counts: Readonly<Record<string, number>>;
  /** The observations that could have shown a violation. A pass with none is a blind spot. */
  readonly compared?: Compared | undefined;
  /** Blind spots, which are the reasons why a pass may mean little: no read saw a value, a function never succeeded ... */
  readonly vacuous: readonly string[];
  /**
   * Coverage goals of the test. Each key is the message to show if no run reaches the goal; its value says
   * whether this run did.
   */
  readonly reached?: Readonly<Record<string, boolean>> | undefined;
  /** Stable names for the entries of `vacuous` and `reached`, by their text. Defaults: `vacuous-check:CHECKER` and `unreached`. */
  readonly names?: Readonly<Record<string, string>> | undefined;
  /** Names of the blind spots that depend on the random choices of this run. A run without such a blind spot closes it for the whole test. */
  readonly possibleGaps?: readonly string[] | undefined;
  /** Blind spots that the test has accepted. They are not in `vacuous` or `reached`. */
  readonly accepted?: readonly AcceptedBlindSpot[] | undefined;
  /**
   * Permanent limitations of the world that apply to this run. They are not blind spots, because no test can
   * remove them.
   */
  readonly limits?: readonly string[] | undefined;
  /** The exits of processes that did not count as crashes, each with its reason. Summaries of many runs list them. */
  readonly excused?: readonly string[] | undefined;
  /** Guarantees that the system declares, each with whether it was checked. It suffices that one verdict of a run says so. */
  readonly guarantees?: Readonly<Record<string, boolean>> | undefined;
  /** When `unknown`: what stopped the checker, and how far it had come. */
  readonly reason?: string | undefined;
  /** When `unknown`: a stable name for the reason, if the checker has more than one: `no-operations`, `unsupported-feature`. */
  readonly code?: string | undefined;
  /** Present if a test of servers has failed this check. */
  readonly cluster?: ClusterFacts | undefined;
  /** Human-readable measurements. */
  readonly notes?: readonly string[] | undefined;
  /** Further measurements, as plain data for reports. */
  readonly details?: Readonly<Record<string, unknown>> | undefined;
}

/** A checker's resource limits. Work is counted in steps, not seconds, so that `unknown` is reproducible. */
export interface Budget {
  readonly steps: number;
  /** Bytes of memo tables and the like, estimated by the checker. */
  readonly bytes: number;
}

/** The default limits of a checker: 50 million steps and 1 GiB. */
export const DEFAULT_BUDGET: Budget = { steps: 50_000_000, bytes: 1 << 30 };

/** Options of `Checker.check`. */
export interface CheckOptions {
  readonly budget: Budget;
  /** True if a complete check follows, as during a run. The checker may then skip costly steps. */
  readonly isPreliminary?: boolean | undefined;
}

/** Decides whether a history satisfies a property. It must be a pure function of the history. */
export interface Checker {
  readonly name: string;
  /** A one-line description of the property. */
  readonly about: string;
  /** The functions that it needs. A history with none of them cannot be checked. Default: any function. */
  readonly looksAt?: readonly string[] | undefined;
  /** The functions whose operations it verifies, if these differ from `looksAt`; `*` stands for all. Any other operation is a blind spot. */
  readonly covers?: readonly string[] | undefined;
  /** The guarantees of a system that it checks, such as `causal`. A run's result lists them. */
  readonly guarantees?: readonly string[] | undefined;
  /** True if the user's code selects the parts of a value that are compared. */
  readonly selectsValues?: boolean | undefined;
  /** Checks a complete history. */
  check(history: History, options: CheckOptions): Verdict;
  /** Creates a checker that runs during the test. Absent if the check needs the complete history. */
  online?(): OnlineChecker;
}

/** Checks a history incrementally, while it is being recorded. */
export interface OnlineChecker {
  /** Takes the next event. Returns an anomaly as soon as it finds one, and is then not called again. */
  observe(op: Op): Anomaly | null;
}

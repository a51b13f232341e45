import { type Ends, programEnds } from '../../../checkers/any-run/crashes.ts';
import { lastOutput } from '../../../checkers/any-run/failures.ts';
import type {
  AcceptedBlindSpot,
  Anomaly,
  BlindSpot,
  Compared,
  Edge,
  Validity,
  Verdict,
} from '../../../checkers/checker.ts';
import { together } from '../../../checkers/compose.ts';
import { ANOMALIES, propertyOf } from '../../../checkers/glossary/anomalies.ts';
import { exactSpansOf } from '../../../checkers/history/fault-spans.ts';
import { operationsAbout } from '../../../checkers/history/subjects.ts';
import type { History } from '../../../histories/history.ts';
import type { Key } from '../../../histories/op.ts';
import { blindSpotsOf, evidenceOf } from '../../core/spec/blind-spots.ts';
import type { LastOutput } from '../../core/spec/outcome.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import { own } from '../../core/world/own.ts';
import { type Timeline, timelineOf } from '../cluster-timeline/timeline.ts';
import { describeFault } from '../fault-table.ts';
import { type Proof, type ProofFault, proofOf } from '../proof.ts';
import { crashesFirst, eventOf, violationTime } from '../violation-time.ts';

/**
 * The checkers' results for a history, with their context. Plain data; times are in ns since the run began.
 */
export interface Judged {
  /** The combined verdict: invalid if any checker says so, otherwise unknown if any does, otherwise valid. */
  readonly valid: Validity;
  /**
   * The smallest counterexample from each checker. Crashes come before the violations that they may have
   * caused.
   */
  readonly findings: readonly Finding[];
  /** Descriptions of what the run did not verify; empty if it found a violation. */
  readonly blindSpots: readonly string[];
  /** The stable name of each entry of `blindSpots`, in the same order. */
  readonly blindSpotNames?: readonly string[] | undefined;
  /** The blind spots that the test has accepted, with its reasons. They are not in `blindSpots`. */
  readonly acceptedBlindSpots?: readonly AcceptedBlindSpot[] | undefined;
  /** Standing limits of the world that apply to the run. */
  readonly limits?: readonly string[] | undefined;
  /** The guarantees that the system declares, each with whether the run checked it. */
  readonly guarantees?: Readonly<Record<string, boolean>> | undefined;
  /** Each checker's verdict. */
  readonly checks: readonly Check[];
  /** Programs that exited without being killed, grouped by cause, most frequent first. */
  readonly crashes: readonly Crash[];
  /** The last lines that each host printed, if they were kept. */
  readonly output: LastOutput;
  /** How often each kind of fault was injected, the most frequent first. */
  readonly injected: Readonly<Record<string, number>>;
}

/** A violation, with its counterexample and the faults that were active. */
export interface Finding extends Proof {
  /** The faults that most likely caused it, each with a description such as `n1 n2 | n3`. */
  readonly faults: readonly (ProofFault & { readonly text: string })[];
  /** In a test of servers: the faults, leaders and evidence in order. Reports show it instead of `faults`. */
  readonly timeline?: Timeline | undefined;
  /** Which of `checks` found it. */
  readonly checker: string;
  /** The name of the anomaly: `stale-read`, `G1c`, `crashed` ... */
  readonly kind: string;
  /** A short definition of the kind; absent for a kind from a custom checker. */
  readonly meaning?: string | undefined;
  /** Safety: something bad happened. Liveness: something good did not, in time. */
  readonly property: 'safety' | 'liveness';
  /** The violation in sentences. */
  readonly message: string;
  /** The first sentence of `message`, if it says that acknowledged data is lost although `kind` does not. */
  readonly loss?: string | undefined;
  /** When it happened: the time of the failed check or crash, or the end of the last operation. `momus why` and `momus at` use this time. */
  readonly time?: Nanos | undefined;
  /** Whether `operations` are those whose values a failed invariant or assertion names. */
  readonly isAboutOperations?: true | undefined;
  /** The keys involved in the violation. The operations may have touched other keys too. */
  readonly keys?: readonly Key[] | undefined;
  /**
   * If the counterexample is a cycle, its dependency edges. `from` and `to` are indices into `operations`.
   */
  readonly edges?: readonly Edge[] | undefined;
  /** Indices into `operations` of the operations that only establish how the rest are ordered. */
  readonly witnesses?: readonly number[] | undefined;
  /**
   * For a violated invariant: the last time it was known to hold, or 0 if it never held. `operations` lists
   * the most recent operations after that time.
   */
  readonly since?: Nanos | undefined;
  /** Values involved in the violation, such as an order id, to search for in the log. */
  readonly values?: readonly string[] | undefined;
  /**
   * For a crash or failed test: the stack trace or log lines. For a violated invariant: its details, if they
   * are long.
   */
  readonly stack?: readonly string[] | undefined;
}

/** A checker's verdict. */
export interface Check {
  readonly checker: string;
  readonly valid: Validity;
  readonly property?: 'liveness' | undefined;
  /** How often it found each kind of anomaly, the most frequent first. */
  readonly found: Readonly<Record<string, number>>;
  /** The observations that could have shown a violation. */
  readonly compared?: Compared | undefined;
  /** Blind spots: reasons why a pass may mean little. */
  readonly vacuous: readonly string[];
  /** When unknown: what stopped it. */
  readonly reason?: string | undefined;
  /** Measurements of the checker, in sentences. */
  readonly notes?: readonly string[] | undefined;
}

/** Whether a checker has passed without an observation that could have shown a violation. Reports give it no tick. */
export function comparedNothing({ valid, compared }: Pick<Check, 'valid' | 'compared'>): boolean {
  return valid === true && compared?.count === 0;
}

/** A group of program exits with the same cause. */
export interface Crash {
  /**
   * `mistake`: an exception or unexpected exit. `purpose`: a deliberate stop. `fault`: caused by an injected
   * fault.
   */
  readonly why: Ends['why'];
  readonly error: string;
  /** The stack trace or log lines that locate it. */
  readonly stack: readonly string[];
  /** When it happened first. */
  readonly time: Nanos;
  /** The number of occurrences per host. */
  readonly hosts: Readonly<Record<string, number>>;
}

/** The crashes, output and fault counts in a history. */
export type Traces = Pick<Judged, 'crashes' | 'output' | 'injected'>;

/** Combines the findings of all checkers with the crashes, output and faults in the history. */
export function summarizeVerdicts(verdicts: readonly Verdict[], history: History): Judged {
  const findings = verdicts.map((verdict) => findingOf(verdict, history));
  return summarizeFindings(verdicts, findings, tracesOf(history));
}

/** Like `summarizeVerdicts`, from findings and traces that were already computed. `findings` has one entry per verdict. */
export function summarizeFindings(
  verdicts: readonly Verdict[],
  findings: readonly (Finding | undefined)[],
  traces: Traces,
): Judged {
  const { accepted, limits, guarantees } = evidenceOf(verdicts);
  return {
    valid: together(verdicts.map(({ valid }) => valid)),
    findings: findings.filter((finding) => finding !== undefined).sort(crashesFirst),
    ...blindSpotFields(blindSpotsOf(verdicts)),
    ...(accepted && { acceptedBlindSpots: accepted }),
    ...(limits && { limits }),
    ...(guarantees && { guarantees }),
    checks: verdicts.map(checkOf).sort(crashesFirst),
    ...traces,
  };
}

/** Converts blind spots to the fields of a record. */
export function blindSpotFields(spots: readonly BlindSpot[]): Pick<Judged, 'blindSpots' | 'blindSpotNames'> {
  return { blindSpots: spots.map(({ text }) => text), blindSpotNames: spots.map(({ name }) => name) };
}

export function tracesOf(history: History): Traces {
  const crashes = programEnds(history).map(({ why, description: error, stack, first, nodes }): Crash => {
    return { why, error, stack, time: history.time[first]!, hosts: Object.fromEntries(nodes) };
  });
  const injected = new Map<string, number>();
  for (const { kind } of exactSpansOf(history)) injected.set(kind, (injected.get(kind) ?? 0) + 1);
  return { crashes, output: lastOutput(history), injected: sortByCount(injected) };
}

/** Converts the smallest anomaly of a verdict into a finding with its counterexample. */
export function findingOf(
  { checker, valid, anomalies: [first], cluster }: Verdict,
  history: History,
): Finding | undefined {
  if (first === undefined || valid === true) return undefined;
  const { kind, message, loss, keys, stack, since, values } = first;
  const proof = proofOf(first, history, exactSpansOf(history));
  const event = kind === 'crashed' ? undefined : eventOf(first, history);
  const timeline = timelineOf(first, history, cluster);
  const namedOperations = event === undefined ? [] : operationsAbout(history, event);
  return {
    checker,
    kind,
    meaning: own(ANOMALIES as Readonly<Record<string, string>>, kind),
    property: propertyOf(kind),
    message: loss === undefined ? message : `${loss} ${message}`,
    time: violationTime(first, history),
    ...(namedOperations.length > 0 &&
      namedOperations.every((i) => first.ops.includes(i)) && { isAboutOperations: true }),
    ...(loss !== undefined && { loss }),
    ...(stack && { stack }),
    ...(since !== undefined && { since }),
    ...(values && { values }),
    ...proof,
    ...(timeline && { timeline }),
    faults: proof.faults.map((fault) => ({ ...fault, text: describeFault(fault) })),
    ...(keys && { keys }),
    ...withOperationIndexes(first, proof),
  };
}

/** Converts the event indices in edges and witnesses to indices into the counterexample's operations. */
function withOperationIndexes(
  { edges, witnesses }: Anomaly,
  { operations }: Proof,
): Pick<Finding, 'edges' | 'witnesses'> {
  const operationIndex = (event: number) =>
    operations.findIndex(({ first, last }) => first === event || last === event);
  return {
    ...(edges && {
      edges: edges.map((edge) => ({ ...edge, from: operationIndex(edge.from), to: operationIndex(edge.to) })),
    }),
    ...(witnesses && { witnesses: witnesses.map(operationIndex).sort((a, b) => a - b) }),
  };
}

function checkOf(verdict: Verdict): Check {
  const { checker, valid, property, anomalies, counts, compared, vacuous, reason } = verdict;
  const notes = [...allowedAnomalies(verdict), ...(verdict.notes ?? [])];
  return {
    checker,
    valid,
    ...(property && { property }),
    found: tally(anomalies, counts),
    ...(compared && { compared }),
    vacuous,
    ...(reason === undefined ? {} : { reason }),
    ...(notes.length > 0 && { notes }),
  };
}

/** A transactional verdict also lists the anomalies that its model allows. */
function allowedAnomalies({ valid, anomalies, details }: Verdict): string[] {
  if (valid !== true || anomalies.length === 0) return [];
  const kinds = [...new Set(anomalies.map(({ kind }) => kind))].join(', ');
  return [
    `${details?.model ?? 'this model'} allows ${kinds}; check a stronger model to see the counterexample`,
  ];
}

/** Counts the anomalies of each kind. A checker may count more anomalies than it keeps. */
function tally(anomalies: readonly Anomaly[], counts: Verdict['counts']): Readonly<Record<string, number>> {
  const totals = new Map<string, number>();
  for (const { kind } of anomalies) totals.set(kind, (totals.get(kind) ?? 0) + 1);
  const fullCounts = [...totals].map(([kind, kept]) => [kind, Math.max(kept, counts[kind] ?? 0)] as const);
  return sortByCount(fullCounts);
}

function sortByCount(counts: Iterable<readonly [name: string, count: number]>): Record<string, number> {
  return Object.fromEntries([...counts].sort((a, b) => b[1] - a[1]));
}

import { type Ends, programEnds } from '../../../checkers/any-run/crashes.ts';
import { lastOutput } from '../../../checkers/any-run/failures.ts';
import type { Anomaly, Edge, Validity, Verdict } from '../../../checkers/checker.ts';
import { together } from '../../../checkers/compose.ts';
import { ANOMALIES, propertyOf } from '../../../checkers/glossary/anomalies.ts';
import { faultsOf } from '../../../checkers/history/fault-spans.ts';
import type { History } from '../../../histories/history.ts';
import type { Key } from '../../../histories/op.ts';
import { blindSpotsOf } from '../../core/spec/blind-spots.ts';
import type { LastOutput } from '../../core/spec/outcome.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import { own } from '../../core/world/own.ts';
import { describeFault } from '../fault-table.ts';
import { type Proof, type ProofFault, proofOf } from '../proof.ts';

/** The findings of checkers in a history, with all that it takes to understand them. Plain data; times in ns since the run began. */
export interface Judged {
  /** All checkers together: invalid beats unknown beats valid. */
  readonly valid: Validity;
  /** The smallest proof of each checker that found something. What a program's crash may have caused comes after it. */
  readonly findings: readonly Finding[];
  /** Descriptions of what the run did not verify; empty if it found a violation. */
  readonly blindSpots: readonly string[];
  /** Each checker's verdict. */
  readonly checks: readonly Check[];
  /** Programs that ended though nobody had ended them, once for each cause, the most frequent first. */
  readonly crashes: readonly Crash[];
  /** The last lines that each host has printed, where they were kept. */
  readonly output: LastOutput;
  /** How often each kind of fault was injected, the most frequent first. */
  readonly injected: Readonly<Record<string, number>>;
}

/** A violation, the operations that prove it, and the faults meanwhile. */
export interface Finding extends Proof {
  /** The last faults that were at work meanwhile, each in words too: `n1 n2 | n3`. */
  readonly faults: readonly (ProofFault & { readonly text: string })[];
  /** Which of `checks` found it. */
  readonly checker: string;
  /** The field's name for it: `stale-read`, `G1c`, `crashed` ... */
  readonly kind: string;
  /** The meaning of the kind, in a clause; absent where a checker of your own gave it. */
  readonly meaning?: string | undefined;
  /** Safety: something bad happened. Liveness: something good did not, in time. */
  readonly property: 'safety' | 'liveness';
  /** The violation in sentences. */
  readonly message: string;
  /** All objects concerned, where the operations may have touched others too. */
  readonly keys?: readonly Key[] | undefined;
  /** Where the proof is a cycle, why each operation comes before the next; `from` and `to` are places in `operations`. */
  readonly edges?: readonly Edge[] | undefined;
  /** Places in `operations` of those that only show how the others are related. */
  readonly witnesses?: readonly number[] | undefined;
  /** Of a broken promise: the last moment at which it is known to have held; 0: it never did. `operations` are the last ones from then on. */
  readonly since?: Nanos | undefined;
  /** The values that it speaks of, such as the name of an order: search for them in the log. */
  readonly values?: readonly string[] | undefined;
  /** Of a program or a test that failed: the lines of its code, or of its log, that say where. Of a broken promise: its details, where they are long. */
  readonly stack?: readonly string[] | undefined;
}

/** A checker's verdict. */
export interface Check {
  readonly checker: string;
  readonly valid: Validity;
  readonly property?: 'liveness' | undefined;
  /** How often it found each kind of anomaly, the most frequent first. */
  readonly found: Readonly<Record<string, number>>;
  /** Why a pass may mean little. */
  readonly vacuous: readonly string[];
  /** When unknown: what stopped it. */
  readonly reason?: string | undefined;
  /** Measurements of the checker, in sentences. */
  readonly notes?: readonly string[] | undefined;
}

/** A cause for which programs ended. */
export interface Crash {
  /** `mistake`: an exception, or an exit by itself; `purpose`: the program stopped itself; `fault`: an injected one explains it. */
  readonly why: Ends['why'];
  readonly error: string;
  /** The lines of the program, or of its log, that say where. */
  readonly stack: readonly string[];
  /** When it happened first. */
  readonly time: Nanos;
  /** How often on which host. */
  readonly hosts: Readonly<Record<string, number>>;
}

/** Crashes, output and faults, which a history shows besides its verdicts. */
export type Traces = Pick<Judged, 'crashes' | 'output' | 'injected'>;

/** The findings of all checkers with the rest that a history shows. */
export function judgedOf(verdicts: readonly Verdict[], history: History): Judged {
  const findings = verdicts.map((verdict) => findingOf(verdict, history));
  return judgedWith(verdicts, findings, tracesOf(history));
}

/** Puts together findings and traces that were worked out before; `findings`: one for each verdict. */
export function judgedWith(
  verdicts: readonly Verdict[],
  findings: readonly (Finding | undefined)[],
  traces: Traces,
): Judged {
  const crashesFirst = (a: { readonly checker: string }, b: { readonly checker: string }) =>
    Number(b.checker === 'crashes') - Number(a.checker === 'crashes');
  return {
    valid: together(verdicts.map(({ valid }) => valid)),
    findings: findings.filter((finding) => finding !== undefined).sort(crashesFirst),
    blindSpots: blindSpotsOf(verdicts),
    checks: verdicts.map(checkOf).sort(crashesFirst),
    ...traces,
  };
}

export function tracesOf(history: History): Traces {
  const crashes = programEnds(history).map(({ why, error, stack, first, nodes }): Crash => {
    return { why, error, stack, time: history.time[first]!, hosts: Object.fromEntries(nodes) };
  });
  const injected = new Map<string, number>();
  for (const { kind } of faultsOf(history).spans) injected.set(kind, (injected.get(kind) ?? 0) + 1);
  return { crashes, output: lastOutput(history), injected: mostFirst(injected) };
}

/** The smallest anomaly of a verdict with its proof. */
export function findingOf({ checker, anomalies: [first] }: Verdict, history: History): Finding | undefined {
  if (first === undefined) return undefined;
  const { kind, message, keys, stack, since, values } = first;
  const proof = proofOf(first, history, faultsOf(history).spans);
  return {
    checker,
    kind,
    meaning: own(ANOMALIES as Readonly<Record<string, string>>, kind),
    property: propertyOf(kind),
    message,
    ...(stack && { stack }),
    ...(since !== undefined && { since }),
    ...(values && { values }),
    ...proof,
    faults: proof.faults.map((fault) => ({ ...fault, text: describeFault(fault) })),
    ...(keys && { keys }),
    ...placed(first, proof),
  };
}

/** Events as places among the operations of the proof. */
function placed({ edges, witnesses }: Anomaly, { operations }: Proof): Pick<Finding, 'edges' | 'witnesses'> {
  const placeOf = (event: number) =>
    operations.findIndex(({ first, last }) => first === event || last === event);
  return {
    ...(edges && {
      edges: edges.map((edge) => ({ ...edge, from: placeOf(edge.from), to: placeOf(edge.to) })),
    }),
    ...(witnesses && { witnesses: witnesses.map(placeOf).sort((a, b) => a - b) }),
  };
}

function checkOf({ checker, valid, property, anomalies, counts, vacuous, reason, notes }: Verdict): Check {
  return {
    checker,
    valid,
    ...(property && { property }),
    found: tally(anomalies, counts),
    vacuous,
    ...(reason === undefined ? {} : { reason }),
    ...(notes === undefined || notes.length === 0 ? {} : { notes }),
  };
}

/** How many anomalies of each kind; of many a checker counts more than it keeps. */
function tally(anomalies: readonly Anomaly[], counts: Verdict['counts']): Readonly<Record<string, number>> {
  const totals = new Map<string, number>();
  for (const { kind } of anomalies) totals.set(kind, (totals.get(kind) ?? 0) + 1);
  const most = [...totals].map(([kind, kept]) => [kind, Math.max(kept, counts[kind] ?? 0)] as const);
  return mostFirst(most);
}

function mostFirst(counts: Iterable<readonly [name: string, count: number]>): Record<string, number> {
  return Object.fromEntries([...counts].sort((a, b) => b[1] - a[1]));
}

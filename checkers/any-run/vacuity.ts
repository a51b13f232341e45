import type { History } from '../../histories/history.ts';
import { MEMBER_ABANDONED, MEMBER_REFUSED, MEMBER_UNANSWERED } from '../../histories/member-events.ts';
import { INFO, INVOKE, NEMESIS, OK } from '../../histories/op.ts';
import { destroys } from '../../src/core/faults/kinds.ts';
import { blindSpot, blindSpotVerdictFields } from '../blind-spot.ts';
import type { BlindSpot, Checker, Verdict } from '../checker.ts';
import type { BlindSpotName } from '../glossary/blind-spots.ts';
import { type FaultSpan, type Faults, faultsOf } from '../history/fault-spans.ts';
import { requireKnownOptions } from '../known-options.ts';
import { MISSED_DATA, missedData } from './missed-data.ts';
import { unjudgedLosses } from './missing-keys.ts';
import { hasEffectiveUpdate, NO_UPDATES } from './no-updates.ts';
import { setUpNotes } from './setup.ts';
import { type Unverified, unverifiedWrites } from './unverified-writes.ts';

/**
 * Lists in `vacuous` the reasons why a pass may mean little, most important first. Always valid.
 * - No client performed an operation, some function never succeeded, or no update took effect.
 * - Reads succeeded, but all returned null or were empty.
 * - A kind of fault was always rejected, or never overlapped an operation.
 * - Nothing was sent over the cut links, or no power loss reached the data (if the world reports this).
 * - Keys with acknowledged writes had no successful read after the last fault, so a loss would go unnoticed.
 * This applies only to histories with reads.
 */
export function vacuity(options: VacuityOptions = {}): Checker {
  requireKnownOptions('vacuity', options, { hasCheckers: 0 });
  const { hasCheckers = true } = options;
  return {
    name: 'vacuity',
    about: 'reports why a pass may mean little: no reads, no successes, ineffective faults; always valid',
    covers: [],
    check: (history) => checkVacuity(history, hasCheckers),
  };
}

export interface VacuityOptions {
  /** False if no checker examines the operations, as in a test that uses assertions: then it needs no operations at all. */
  readonly hasCheckers?: boolean;
}

function checkVacuity(history: History, hasCheckers: boolean): Verdict {
  const harm = harmDone(history);
  const faults = faultsOf(history);
  const unverified = unverifiedWrites(history, hasCheckers);
  const unfinished = unfinishedChanges(history);
  const missed = missedData(history);
  const hasUpdate = hasCheckers ? hasEffectiveUpdate(history) : undefined;
  const spots = [
    ...(hasUpdate === false ? [blindSpot(NO_UPDATES, 'no update ever succeeded')] : []),
    ...unsuccessful(history, hasCheckers),
    ...(hasCheckers ? [...emptyReads(history), ...unexercisedFaults(history, faults)] : []),
    ...neverInjected(faults),
    ...hitNothing(history, faults),
    ...(sumOf(harm.lostToCuts) === 0
      ? [blindSpot('ineffective-fault:network/cut', 'no message was sent over a link while it was cut')]
      : []),
    ...(missed ?? []),
    ...(hasCheckers ? unjudgedLosses(history) : []),
    ...unverified,
    ...unfinished,
    ...discardedAssertions(history),
  ];
  const notes = [
    ...setUpNotes(history),
    ...failedAtTimes(faults),
    ...(missed?.length === 0 && sumOf(harm.unsynced) === 0 ? ['no power loss found unsynced data'] : []),
  ];
  const counts = { warnings: spots.length };
  return {
    checker: 'vacuity',
    valid: true,
    anomalies: [],
    counts,
    ...blindSpotVerdictFields(spots),
    possibleGaps: [
      ...possibleGaps(history, faults, unverified[0]).filter((name) => name !== unfinished[0]?.name),
      ...(hasUpdate === undefined ? [] : [NO_UPDATES]),
      ...(missed === undefined ? [] : [MISSED_DATA]),
    ],
    ...(notes.length > 0 && { notes }),
    ...(unverified[0] && {
      details: { unverified: { keys: unverified[0].keys, failed: unverified[0].failed } },
    }),
  };
}

/** The blind spots on which this history has evidence: a run that never tried to delete cannot close `never-succeeded:delete`. */
function possibleGaps(
  history: History,
  { spans, refused }: Faults,
  unverified?: Unverified,
): BlindSpotName[] {
  const functions = new Set<string>();
  let [hasReads, hasData] = [false, false];
  for (let i = 0; i < history.length; i++) {
    if (!isOperation(history, i)) continue;
    functions.add(history.fName(i));
    if (hasData || !succeeded(history, i)) continue;
    const values = valuesRead(history, i);
    hasReads ||= values.length > 0;
    hasData = !values.every(isNothing);
  }
  const kinds = new Set([...spans.map(({ kind }) => kind), ...refused.keys()]);
  const names: BlindSpotName[] = ['no-operations'];
  if (functions.size > 0) names.push('failed-operations');
  if (hasReads) names.push('empty-reads');
  // Failed reads suggest that data is lost, which no other run can refute.
  if (unverified ? !unverified.hasFailedReads : hasData && spans.length > 0) names.push('unverified-writes');
  for (const f of functions) names.push(`never-succeeded:${f}`);
  for (const kind of kinds) names.push(`ineffective-fault:${kind}`);
  return names;
}

/** The event with which a real-time world reports that a host has Antithesis's stub library. Its value is the library's path. */
export const SDK_STUB = 'program/sdk-stub';

function discardedAssertions(history: History): BlindSpot[] {
  const spots: BlindSpot[] = [];
  for (let i = 0; i < history.length; i++)
    if (history.process[i] === NEMESIS && history.fName(i) === SDK_STUB) {
      const text = `Antithesis SDK assertions on ${history.node(i) ?? 'this machine'} were not checked: outside virtual time, the SDK sends them to ${history.value(i)}, which discards them`;
      spots.push(blindSpot('unsupported-feature:libvoidstar', text));
    }
  return spots;
}

function unfinishedChanges(history: History): BlindSpot[] {
  if (history.fCode(MEMBER_ABANDONED) < 0) return [];
  let response = 'none';
  for (let i = 0; i < history.length; i++)
    if ([MEMBER_REFUSED, MEMBER_UNANSWERED, MEMBER_ABANDONED].includes(history.fName(i)))
      response = String(history.value(i) ?? response);
  const text = `a membership change did not finish after all faults had healed; the last response was: ${response}`;
  return [blindSpot('ineffective-fault:members/join', text)];
}

function unsuccessful(history: History, needsOperations: boolean): BlindSpot[] {
  const successes = new Map<string, number>();
  for (let i = 0; i < history.length; i++) {
    if (!isOperation(history, i)) continue;
    const f = history.fName(i);
    successes.set(f, (successes.get(f) ?? 0) + (succeeded(history, i) ? 1 : 0));
  }
  if (successes.size === 0 && needsOperations)
    return [blindSpot('no-operations', 'no client performed an operation')];
  return [...successes].flatMap(([f, n]) =>
    n === 0 ? [blindSpot(`never-succeeded:${f}`, `no ${f} ever succeeded`)] : [],
  );
}

function emptyReads(history: History): BlindSpot[] {
  let reads = 0;
  for (let i = 0; i < history.length; i++) {
    if (!isOperation(history, i) || !succeeded(history, i)) continue;
    for (const value of valuesRead(history, i)) {
      if (!isNothing(value)) return [];
      reads++;
    }
  }
  return reads === 0 ? [] : [blindSpot('empty-reads', 'no read ever saw a value')];
}

/** The values that the reads of a successful operation returned. Event `i` is as for `isOperation`. */
function valuesRead(history: History, i: number): unknown[] {
  const result = history.value(endOf(history, i));
  if (history.fName(i) === 'txn')
    return microOperations(result).flatMap(([f, , v]) => (isRead(f) ? [v] : []));
  return isRead(history.fName(i)) ? [result] : [];
}

function microOperations(value: unknown): (readonly unknown[])[] {
  return Array.isArray(value) ? value.filter((micro) => Array.isArray(micro)) : [];
}

function isRead(f: unknown): boolean {
  return f === 'read' || f === 'get' || f === 'r';
}

function isNothing(value: unknown): boolean {
  if (value === null || value === undefined || value === '') return true;
  return typeof value === 'object' && Object.keys(value).length === 0;
}

/** Reports the kinds of faults that no operation was exposed to. */
function unexercisedFaults(history: History, { spans }: Faults): BlindSpot[] {
  const lastEnd = lastEndUpTo(history);
  const exercised = new Map<string, boolean>();
  for (const span of spans) {
    // Later operations test the effect of a restart too, and meet a maintenance operation that continues in the background.
    const isLasting = destroys(span.kind, 'memory') || span.kind === 'maintenance/run';
    const isExercised = (isLasting ? isBetweenOperations : overlapsOperation)(span, lastEnd);
    exercised.set(span.kind, exercised.get(span.kind) === true || isExercised);
  }
  return [...exercised].flatMap(([kind, was]) =>
    was
      ? []
      : [blindSpot(`ineffective-fault:${kind}`, `no operation was in progress during any ${kind} fault`)],
  );
}

function isBetweenOperations(span: FaultSpan, lastEnd: Int32Array): boolean {
  return overlapsOperation(span, lastEnd) || (lastEnd[span.from]! >= 0 && lastEnd.at(-1)! > span.from);
}

/** Kinds of faults that never found a running process. */
function hitNothing(history: History, { spans }: Faults): BlindSpot[] {
  const hasHit = new Map<string, boolean>();
  for (const { kind, from } of spans) {
    const end = history.pair[from]!;
    hasHit.set(
      kind,
      hasHit.get(kind) === true ||
        end < 0 ||
        !['was dead', 'no such process'].includes(history.value(end) as string),
    );
  }
  // A restart after a power loss begins with a kill, which finds no running process.
  if (spans.some(({ kind }) => destroys(kind, 'unsynced'))) hasHit.delete('process/kill');
  return [...hasHit].flatMap(([kind, has]) =>
    has ? [] : [blindSpot(`ineffective-fault:${kind}`, `no ${kind} fault hit a running process`)],
  );
}

function neverInjected({ spans, refused }: Faults): BlindSpot[] {
  return [...refused]
    .filter(([kind]) => !spans.some((span) => span.kind === kind))
    .map(([kind, error]) =>
      blindSpot(`ineffective-fault:${kind}`, `the fault ${kind} never took effect: ${error}`),
    );
}

/** Kinds of faults that took effect in only some of their injections. */
function failedAtTimes({ spans, refused }: Faults): string[] {
  return [...refused]
    .filter(([kind]) => spans.some((span) => span.kind === kind))
    .map(([kind, error]) => `${kind} did not always take effect: ${error}`);
}

/** Collects the damage counts that faults and their repairs report in their completions. */
function harmDone(history: History) {
  const reported = { lostToCuts: [] as number[], unsynced: [] as number[] };
  for (let i = 0; i < history.length; i++) {
    if (history.process[i] !== NEMESIS || history.type[i] !== INFO) continue;
    const value = history.value(i);
    if (typeof value !== 'object' || value === null) continue;
    for (const [name, all] of Object.entries(reported)) {
      const count = (value as Readonly<Record<string, unknown>>)[name];
      if (typeof count === 'number') all.push(count);
    }
  }
  return reported;
}

/** Sums the counts. Returns NaN if no fault reported a count, so that every comparison with 0 is false. */
function sumOf(numbers: readonly number[]): number {
  return numbers.length === 0 ? Number.NaN : numbers.reduce((sum, n) => sum + n, 0);
}

/**
 * For each event, the latest completion index among the operations invoked up to that event, or -1. Overlap
 * is judged by event order, not by time.
 */
function lastEndUpTo(history: History): Int32Array {
  const out = new Int32Array(history.length);
  let last = -1;
  for (let i = 0; i < history.length; i++) {
    if (isOperation(history, i)) {
      const end = endOf(history, i);
      last = Math.max(last, end < 0 ? history.length : end);
    }
    out[i] = last;
  }
  return out;
}

function overlapsOperation(span: FaultSpan, lastEnd: Int32Array): boolean {
  const until = Math.min(span.to, lastEnd.length - 1);
  return lastEnd[until]! > span.from;
}

/**
 * Whether event `i` represents an operation: an invocation, or a success or failure without a recorded
 * invocation.
 */
function isOperation({ type, pair, process }: History, i: number): boolean {
  return process[i] !== NEMESIS && (type[i] === INVOKE || (pair[i]! < 0 && type[i] !== INFO));
}

/** The completion of the operation at event `i`, or -1. */
function endOf({ type, pair }: History, i: number): number {
  return type[i] === INVOKE ? pair[i]! : i;
}

/** Whether the operation at event `i` succeeded. */
function succeeded(history: History, i: number): boolean {
  const end = endOf(history, i);
  return end >= 0 && history.type[end] === OK;
}

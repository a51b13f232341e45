import type { History } from '../../histories/history.ts';
import { INFO, INVOKE, type Nanos, NEMESIS, OP_TYPES } from '../../histories/op.ts';
import type { Checker, Verdict } from '../checker.ts';
import { faultsOf } from '../history/fault-spans.ts';
import { type Phase, phaseAt, phasesOf } from '../history/phases.ts';
import { requireNoOptions } from '../known-options.ts';
import { type Quantiles, quantiles } from '../structures/quantiles.ts';
import { type Recovery, recoveriesOf } from './recovery.ts';

type Outcome = 'ok' | 'fail' | 'info';

const OUTCOMES: readonly Outcome[] = ['ok', 'fail', 'info'];

/** Measurements of `performance`, as its verdict's `details`. Times and latencies in nanoseconds, rates per second. */
export interface Performance {
  /** The time from the first event to the last. */
  readonly duration: Nanos;
  /** Latencies by function and outcome. Operations without a response have no latency. */
  readonly latency: Readonly<Record<string, Readonly<Record<Outcome, Quantiles | null>>>>;
  /** Operations per second, by function and outcome. */
  readonly rate: Readonly<Record<string, Readonly<Record<Outcome, number>>>>;
  readonly timeline: Timeline;
  /**
   * Statistics grouped by the faults that were active when operations began, in order of first occurrence.
   */
  readonly phases: readonly PhaseSummary[];
  readonly recoveries: readonly Recovery[];
}

/** A time series of the operations, grouped by the interval in which they began. */
export interface Timeline {
  readonly begin: Nanos;
  /** Width of an interval: one second, or more if the run would otherwise have over 10,000 intervals. */
  readonly width: Nanos;
  readonly ok: readonly number[];
  readonly fail: readonly number[];
  readonly info: readonly number[];
}

/** Statistics of the operations that began while one combination of faults was active. */
export interface PhaseSummary {
  /** The kinds of active faults; empty for healthy periods. */
  readonly faults: readonly string[];
  /** The total duration of these periods. */
  readonly time: Nanos;
  readonly ok: number;
  readonly fail: number;
  readonly info: number;
  /** The fraction of operations that were `ok`, or null if there were no operations. */
  readonly availability: number | null;
  /** Latency of the successful operations. */
  readonly latency: Quantiles | null;
}

/**
 * Measures latency, throughput and availability. Always valid. An operation is counted at the time it began,
 * and as `info` if it never completed.
 */
export function performance(options?: never): Checker {
  requireNoOptions('performance', options);
  return {
    name: 'performance',
    about: 'latencies, rates, availability by second and by fault, and time to recover; always valid',
    covers: [],
    check: checkPerformance,
  };
}

function checkPerformance(history: History): Verdict {
  const { begin, end } = timeRange(history);
  const { spans } = faultsOf(history);
  const phases = phasesOf(spans, begin, end);
  const details = {
    duration: end - begin,
    ...byFunction(history, end - begin),
    timeline: timelineOf(history, begin, end),
    phases: summarizePhases(history, phases),
    recoveries: recoveriesOf(history, phases),
  } satisfies Performance;
  const counts: Record<string, number> = { ok: 0, fail: 0, info: 0, faults: spans.length };
  for (const phase of details.phases) for (const outcome of OUTCOMES) counts[outcome]! += phase[outcome];
  return { checker: 'performance', valid: true, anomalies: [], counts, vacuous: [], details: { ...details } };
}

function timeRange(history: History): { begin: Nanos; end: Nanos } {
  if (history.length === 0) return { begin: 0, end: 0 };
  let begin = Number.POSITIVE_INFINITY;
  let end = Number.NEGATIVE_INFINITY;
  for (const t of history.time) {
    if (t < begin) begin = t;
    if (t > end) end = t;
  }
  return { begin, end };
}

/** Calls `visit` for each client operation, with its invocation index, its outcome, and its completion index (or -1). */
function eachOperation(
  history: History,
  visit: (begin: number, outcome: Outcome, end: number) => void,
): void {
  const { process, type, pair } = history.columns;
  for (let i = 0; i < history.length; i++) {
    if (type[i] !== INVOKE || process[i] === NEMESIS) continue;
    const end = pair[i]!;
    visit(i, OP_TYPES[end < 0 ? INFO : type[end]!] as Outcome, end);
  }
}

function byFunction(history: History, duration: Nanos): Pick<Performance, 'latency' | 'rate'> {
  const latencies = new Map<string, Record<Outcome, number[]>>();
  const totals = new Map<string, Record<Outcome, number>>();
  eachOperation(history, (begin, outcome, end) => {
    const f = history.fName(begin);
    let total = totals.get(f);
    if (total === undefined) {
      totals.set(f, (total = { ok: 0, fail: 0, info: 0 }));
      latencies.set(f, { ok: [], fail: [], info: [] });
    }
    total[outcome]++;
    if (end >= 0) latencies.get(f)![outcome].push(history.time[end]! - history.time[begin]!);
  });
  const perSecond = (n: number): number => (duration > 0 ? (n * 1e9) / duration : 0);
  return {
    latency: mapEntries(latencies, (byOutcome) => mapOutcomes((outcome) => quantiles(byOutcome[outcome]))),
    rate: mapEntries(totals, (byOutcome) => mapOutcomes((outcome) => perSecond(byOutcome[outcome]))),
  };
}

function mapOutcomes<T>(compute: (outcome: Outcome) => T): Record<Outcome, T> {
  return { ok: compute('ok'), fail: compute('fail'), info: compute('info') };
}

function mapEntries<V, W>(map: ReadonlyMap<string, V>, transform: (value: V) => W): Record<string, W> {
  return Object.fromEntries([...map].map(([name, value]) => [name, transform(value)]));
}

const SECOND = 1_000_000_000;
const MAX_INTERVALS = 10_000;

function timelineOf(history: History, begin: Nanos, end: Nanos): Timeline {
  const width = SECOND * Math.max(1, Math.ceil((end - begin + 1) / SECOND / MAX_INTERVALS));
  const intervals = history.length === 0 ? 0 : Math.floor((end - begin) / width) + 1;
  const columns = mapOutcomes(() => new Array<number>(intervals).fill(0));
  eachOperation(history, (i, outcome) => {
    columns[outcome][Math.floor((history.time[i]! - begin) / width)]!++;
  });
  return { begin, width, ...columns };
}

function summarizePhases(history: History, phases: readonly Phase[]): PhaseSummary[] {
  const groups = new Map<string, Record<Outcome, number> & { latencies: number[]; time: Nanos }>();
  const groupOfPhase = phases.map(({ faults, begin, end }) => {
    const label = JSON.stringify(faults);
    const group = groups.get(label) ?? { ok: 0, fail: 0, info: 0, latencies: [], time: 0 };
    groups.set(label, group);
    group.time += end - begin;
    return group;
  });
  eachOperation(history, (begin, outcome, end) => {
    const group = groupOfPhase[phaseAt(phases, history.time[begin]!)]!;
    group[outcome]++;
    if (outcome === 'ok') group.latencies.push(history.time[end]! - history.time[begin]!);
  });
  return [...groups].map(([label, { ok, fail, info, latencies, time }]) => {
    const all = ok + fail + info;
    const availability = all === 0 ? null : ok / all;
    return {
      faults: JSON.parse(label) as string[],
      time,
      ok,
      fail,
      info,
      availability,
      latency: quantiles(latencies),
    };
  });
}

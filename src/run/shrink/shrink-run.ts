import type { Anomaly, Verdict } from '../../../checkers/checker.ts';
import { faultsOf } from '../../../checkers/history/fault-spans.ts';
import type { History } from '../../../histories/history.ts';
import { JsonlDecoder } from '../../../histories/json/jsonl-decoder.ts';
import { INVOKE } from '../../../histories/op.ts';
import type { Outcome } from '../../core/spec/outcome.ts';
import type { ScriptedOperation } from '../../core/spec/script.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { type Nanos, SECOND } from '../../core/world/nanos.ts';
import { relevantFaults } from '../../report/relevant-faults.ts';
import { scriptOf } from '../perform/script-of.ts';
import type { RunPool } from '../pool/run-pool.ts';
import type { RunResult } from '../pool/run-task.ts';
import { excerptsOf } from './excerpts.ts';
import { endedAt, startOf } from './less-time.ts';
import type { FindFirstFailing } from './minimize.ts';
import type { ScriptedSpec } from './scripted-spec.ts';
import { derivedSeeds, shrink, type Violation } from './shrink.ts';
import { withoutSteering } from './without-steering.ts';

/** The violation that smaller tests must show: an anomaly of this kind, found by this checker. */
export interface Failure {
  readonly checker: string;
  readonly kind: string;
  /** The anomaly's error with its numbers masked, for kinds that are too general on their own. */
  readonly message?: string | undefined;
}

/** The first anomaly of the first verdict that has one. */
export function failureOf({
  verdicts,
}: Pick<Outcome, 'verdicts'>): (Failure & { readonly verdict: Verdict }) | undefined {
  for (const verdict of verdicts) {
    const [first] = verdict.anomalies;
    if (first !== undefined) return { checker: verdict.checker, kind: first.kind, verdict };
  }
  return undefined;
}

/** The failure to match, from a run's first anomaly. For an error, only the same error matches. */
export function firstFailureOf(outcome: Pick<Outcome, 'verdicts'>): Failure {
  const failure = failureOf(outcome);
  if (failure === undefined) throw new Error('this run has no violation');
  const { checker, kind, verdict } = failure;
  return { checker, kind, message: isError(kind) ? errorOf(verdict.anomalies[0]!) : undefined };
}

/** The search budget, in simulated events over all runs. A time budget would give different results on each machine. */
export const MAX_EVENTS = 20_000_000;
/** A slow test may fail this much later in steady mode than in the recorded run. */
const STEADY_MARGIN: Nanos = 2 * SECOND;
/** Cost of starting a run, in events. */
const STARTUP_COST = 1_000;

export interface ShrinkRunOptions {
  readonly pool: RunPool;
  /** When the traced servers were ready; default: at the first operation or fault. */
  readonly readyAt?: Nanos | undefined;
  /** Replays a stored run whose failure the first trials did not reproduce. Resolves to the new run if it differs. */
  readonly replay?:
    | (() => Promise<{ readonly outcome: Outcome; readonly history: History } | undefined>)
    | undefined;
  readonly onStep?: ((what: string, spec: ScriptedSpec, runs: number) => void) | undefined;
  /** Called with each test that is the smallest so far, and the kind of its anomaly. */
  readonly onSmaller?: ((spec: TestSpec, kind: string) => void) | undefined;
}

/** A run of the smallest test that used no snapshot, and so need not be repeated. */
export interface ConfirmedRun {
  readonly outcome: Outcome;
  readonly history: History;
}

/**
 * Shrinks a failed run to a minimal test that fails in the same way, and counts the runs that the search took. The run
 * must be simulated, because only a deterministic test shows whether a part is needed.
 */
export async function shrinkRun(
  outcome: Pick<Outcome, 'spec' | 'verdicts'>,
  history: History,
  options: ShrinkRunOptions,
): Promise<{
  readonly spec: ScriptedSpec;
  readonly runs: number;
  readonly confirmed?: ConfirmedRun | undefined;
}> {
  const { pool, replay, onStep, onSmaller } = options;
  const first = failureOf(outcome);
  if (first === undefined) throw new Error('a run without a violation cannot be shrunk');
  const isSlow = outcome.spec.world === 'virtual';
  // For slow tests, require the same error message too, because an excerpt may crash a server for an unrelated reason.
  const failure = isSlow ? { ...first, ...firstFailureOf(outcome) } : first;
  const recorded = { ...withoutSteering(outcome.spec), script: scriptOf(history, outcome.spec) };
  onStep?.('as recorded', recorded, 0);
  const { readyAt = startOf(recorded) } = options;
  const [likely, others] = isSlow
    ? slowStartingPoints(recorded, failure.verdict, history, readyAt)
    : [[], steadied(recorded)];
  let steady = await firstFailing(likely, failure, pool);
  let runs = steady.tried;
  if (steady.found === undefined) {
    const replayed = await replay?.();
    if (replayed !== undefined)
      return shrinkRun(replayed.outcome, replayed.history, { ...options, replay: undefined });
    steady = await firstFailing(others, failure, pool);
    runs += steady.tried;
  }
  let events = 0;
  const {
    spec,
    verdict,
    history: shown,
  } = steady.found === undefined
    ? { spec: recorded, verdict: failure.verdict, history }
    : { ...steady.found, history: historyOf(steady.found) };
  onStep?.('steady', spec, runs);
  if (steady.found !== undefined) onSmaller?.(spec, failure.kind);
  let last: FailedRun<ScriptedSpec> | undefined;
  const firstThatFails: FindFirstFailing<ScriptedSpec> = async (candidates) => {
    // A slow search's last step reduces the clients. Skip snapshots there: none matches, and no later run could use a new one.
    const isLast = isSlow && candidates.every(({ concurrency }) => concurrency !== spec.concurrency);
    const { found, tried, spent } = await firstFailing(
      candidates,
      failure,
      pool,
      MAX_EVENTS - events,
      isLast,
    );
    runs += tried;
    events += spent;
    if (found === undefined) return -1;
    if (isLast) last = found;
    onSmaller?.(found.spec, failure.kind);
    return candidates.indexOf(found.spec);
  };
  const small = await shrink(spec, violationOf(verdict, shown, spec.script.operations), {
    firstThatFails,
    isSlow,
    readyAt,
    onStep: (step, smallest) => onStep?.(step, smallest, runs),
  });
  const confirmed = last?.spec === small ? { outcome: last.outcome, history: historyOf(last) } : undefined;
  return { spec: small, runs, confirmed };
}

/** A run that shows the target failure, and its verdict. */
interface FailedRun<S> {
  readonly spec: S;
  readonly verdict: Verdict;
  readonly outcome: Outcome;
  /** As JSON Lines. */
  readonly history: string;
}

/** The first test that failed, if one did, with the number of runs and events that it took to find it. */
interface Found<S> {
  readonly found: FailedRun<S> | undefined;
  readonly tried: number;
  readonly spent: number;
}

/**
 * Variants of the test in steady mode, under several seeds. In steady mode a message's randomness does not depend on
 * other messages, so far more can be removed.
 */
function steadied(recorded: ScriptedSpec): ScriptedSpec[] {
  return derivedSeeds(recorded.seed).map((seed) => {
    return { ...recorded, seed, script: { ...recorded.script, steady: true } };
  });
}

/** The steady-mode starting points for shrinking a slow test: the cheap or likely ones, and then the rest. */
function slowStartingPoints(
  recorded: ScriptedSpec,
  verdict: Verdict,
  history: History,
  readyAt: Nanos,
): [likely: ScriptedSpec[], others: ScriptedSpec[]] {
  const violation = violationOf(verdict, history, recorded.script.operations);
  const { spans } = faultsOf(history);
  const [likeliest] = relevantFaults(verdict.anomalies[0]!, history, spans).spans;
  const begin = Math.min(
    likeliest?.begin ?? violation.complete,
    ...[...violation.operations].map(({ at }) => at),
  );
  // Ignore faults that never end, because they would keep every excerpt long.
  const active = spans.filter(({ end }) => end >= begin && Number.isFinite(end));
  const from = Math.min(begin, violation.complete, ...active.map((span) => span.begin));
  const [first, ...others] = steadied(endedAt(recorded, violation.complete + STEADY_MARGIN, readyAt));
  return [[...excerptsOf(first!, violation, { readyAt, from }), first!], others];
}

/**
 * Finds the first of these tests that shows the failure. Several run in parallel, which does not affect the result. The
 * search gives up once `budget` events are spent or the pool is stopped.
 */
export async function firstFailing<S extends TestSpec>(
  specs: readonly S[],
  failure: Failure,
  pool: RunPool,
  budget = Number.POSITIVE_INFINITY,
  skipsSnapshots = false,
): Promise<Found<S>> {
  let spent = 0;
  let tried = 0;
  while (tried < specs.length) {
    const batch = specs.slice(tried, tried + pool.threads);
    for (const result of await Promise.all(
      batch.map((spec) => performOne(spec, pool, true, skipsSnapshots)),
    )) {
      // There are no results once the pool was stopped.
      if (result === undefined || spent >= budget) return { found: undefined, tried, spent };
      spent += STARTUP_COST + eventsOf(result);
      const found = asFailedRun(specs[tried]!, result, failure);
      tried++;
      if (found !== undefined) return { found, tried, spent };
    }
  }
  return { found: undefined, tried, spent };
}

/** Runs one test in a pool thread. The result includes the history if the run fails. Undefined if the pool was stopped. */
export async function performOne(
  spec: TestSpec,
  pool: RunPool,
  isTrial = false,
  skipsSnapshots = false,
): Promise<RunResult | undefined> {
  const runs = { seeds: [spec.seed], store: '', keep: 'brought', untilInvalid: false, isTrial } as const;
  return (await pool.runInOneThread({ spec, ...runs, skipsSnapshots }))[0];
}

function eventsOf(result: RunResult): number {
  return result.state === 'judged' ? (result.outcome.counts.events ?? 0) : 0;
}

/** The run as a `FailedRun`, if it shows the target failure. */
function asFailedRun<S>(spec: S, result: RunResult, failure: Failure): FailedRun<S> | undefined {
  if (result.state !== 'judged' || result.history === undefined) return undefined;
  const verdict = result.outcome.verdicts.find((item) => item.checker === failure.checker);
  const anomaly = verdict?.anomalies.find((item) => matchesFailure(failure, item));
  if (verdict === undefined || anomaly === undefined) return undefined;
  // Keep only this anomaly, because the counterexample is taken from the first one.
  const { outcome } = result;
  return { spec, verdict: { ...verdict, anomalies: [anomaly] }, outcome, history: result.history };
}

/** Whether anomalies of this kind are errors of a test or program. */
export function isError(kind: string): boolean {
  return kind === 'failed' || kind === 'crashed';
}

/** Whether an anomaly from the same checker matches the target failure. */
export function matchesFailure({ kind, message }: Failure, anomaly: Anomaly): boolean {
  return anomaly.kind === kind && (message === undefined || errorOf(anomaly) === message);
}

/** The error and location of an anomaly, with all numbers masked. Undefined for anomalies that releases up to 0.3.0 stored. */
function errorOf({ error, at = '' }: Anomaly): string | undefined {
  if (error === undefined) return undefined;
  return `${error} ${at}`.replace(/0x[\da-f]+|\b(?=[a-f]*\d)[\da-f]+\b|\d+/gi, '#');
}

/** Parses the history that a pool thread returned. */
export function historyOf({ history }: { readonly history: string }): History {
  const decoder = new JsonlDecoder('a run');
  decoder.push(history);
  return decoder.end().history;
}

/** The scripted operations in a verdict's first anomaly, and the time of that anomaly's last event. */
function violationOf(
  { anomalies: [first] }: Verdict,
  history: History,
  operations: readonly ScriptedOperation[],
): Violation {
  const events = first!.ops.flatMap((i) => (history.pair[i]! < 0 ? [i] : [i, history.pair[i]!]));
  const begun = events.filter((i) => history.type[i] === INVOKE);
  return {
    operations: new Set(operations.filter((op) => begun.some((i) => isSame(op, history, i)))),
    complete: Math.max(...events.map((i) => history.time[i]!)),
  };
}

function isSame({ at, f, value, key }: ScriptedOperation, history: History, i: number): boolean {
  const op = history.op(i);
  return op.time === at && op.f === f && op.key === key && JSON.stringify(op.value) === JSON.stringify(value);
}

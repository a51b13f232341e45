import type { Anomaly } from '../../../checkers/checker.ts';
import { exactSpansOf } from '../../../checkers/history/fault-spans.ts';
import type { History } from '../../../histories/history.ts';
import { INVOKE } from '../../../histories/op.ts';
import type { Outcome } from '../../core/spec/outcome.ts';
import type { ScriptedOperation } from '../../core/spec/script.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import { anomaliesIn, failureOf } from '../../findings/failure.ts';
import { relevantFaults } from '../../report/relevant-faults.ts';
import { scriptOf } from '../../run/perform/script-of.ts';
import { excerptsOf } from './excerpts.ts';
import { endedAt, STEADY_MARGIN, startOf } from './less-time.ts';
import { derivedSeeds } from './reducer.ts';
import type { ScriptedSpec } from './scripted-spec.ts';
import { shrink, type Violation } from './shrink.ts';
import { type CandidateOptions, CandidateRuns, historyOf } from './trial-runs.ts';
import { withoutSteering } from './without-steering.ts';

export interface ShrinkRunOptions extends CandidateOptions {
  /** When the traced servers were ready; default: at the first operation or fault. */
  readonly readyAt?: Nanos | undefined;
  /** Replays a stored run whose failure the first trials did not reproduce. Resolves to the new run if it differs. */
  readonly replay?:
    | (() => Promise<{ readonly outcome: Outcome; readonly history: History } | undefined>)
    | undefined;
  readonly onStep?: ((what: string, spec: ScriptedSpec, runs: number) => void) | undefined;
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
  const { replay, onStep } = options;
  const [first] = anomaliesIn(outcome.verdicts);
  if (first === undefined) throw new Error('a run without a violation cannot be shrunk');
  const isSlow = outcome.spec.world === 'virtual';
  const trials = new CandidateRuns<ScriptedSpec>(failureOf(first), options);
  const recorded = { ...withoutSteering(outcome.spec), script: scriptOf(history, outcome.spec) };
  onStep?.('as recorded', recorded, 0);
  const { readyAt = startOf(recorded) } = options;
  const [likely, others] = isSlow
    ? slowStartingPoints(recorded, first.anomaly, history, readyAt)
    : [[], steadied(recorded)];
  if ((await trials.firstThatFails(likely)) < 0) {
    const replayed = await replay?.();
    if (replayed !== undefined)
      return shrinkRun(replayed.outcome, replayed.history, { ...options, replay: undefined });
    await trials.firstThatFails(others);
  }
  // The budget is for the smaller tests.
  trials.events = 0;
  const steady = trials.latest;
  const { spec, anomaly } = steady ?? { ...first, spec: recorded };
  onStep?.('steady', spec, trials.runs);
  // A slow search's last step reduces the clients. Skip snapshots there: none matches, and no later run could use a new one.
  const skipsSnapshots = ({ concurrency }: ScriptedSpec) => isSlow && concurrency !== spec.concurrency;
  const violation = violationOf(anomaly, steady ? historyOf(steady) : history, spec.script.operations);
  const small = await shrink(spec, violation, {
    firstThatFails: (candidates) => trials.firstThatFails(candidates, candidates.every(skipsSnapshots)),
    isSlow,
    readyAt,
    onStep: (step, smallest) => onStep?.(step, smallest, trials.runs),
  });
  const { latest, runs } = trials;
  const isConfirmed = latest?.spec === small && skipsSnapshots(small);
  const confirmed = isConfirmed ? { outcome: latest.outcome, history: historyOf(latest) } : undefined;
  return { spec: small, runs, confirmed };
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
  anomaly: Anomaly,
  history: History,
  readyAt: Nanos,
): [likely: ScriptedSpec[], others: ScriptedSpec[]] {
  const violation = violationOf(anomaly, history, recorded.script.operations);
  const spans = exactSpansOf(history);
  const [likeliest] = relevantFaults(anomaly, history, spans).spans;
  const begin = Math.min(
    ...(anomaly.observations ?? []).map(({ time }) => time),
    likeliest?.begin ?? violation.complete,
    ...[...violation.operations].map(({ at }) => at),
  );
  // Ignore faults that never end, because they would keep every excerpt long.
  const active = spans.filter(({ end }) => end >= begin && Number.isFinite(end));
  const from = Math.min(begin, violation.complete, ...active.map((span) => span.begin));
  const [first, ...others] = steadied(endedAt(recorded, violation.complete + STEADY_MARGIN, readyAt));
  return [[...excerptsOf(first!, violation, { readyAt, from }), first!], others];
}

/** The scripted operations of an anomaly, and the time of its last event. */
function violationOf(
  { ops, observations }: Anomaly,
  history: History,
  operations: readonly ScriptedOperation[],
): Violation {
  const events = ops.flatMap((i) => (history.pair[i]! < 0 ? [i] : [i, history.pair[i]!]));
  const begun = events.filter((i) => history.type[i] === INVOKE);
  return {
    operations: new Set(operations.filter((op) => begun.some((i) => isSame(op, history, i)))),
    complete: observations?.at(-1)?.time ?? Math.max(...events.map((i) => history.time[i]!)),
  };
}

function isSame({ at, f, value, key }: ScriptedOperation, history: History, i: number): boolean {
  const op = history.op(i);
  return op.time === at && op.f === f && op.key === key && JSON.stringify(op.value) === JSON.stringify(value);
}

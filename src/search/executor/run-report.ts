import { hostname } from 'node:os';
import type { Verdict } from '../../../checkers/checker.ts';
import { commandUseIn } from '../../../checkers/compared-requests/compared-requests.ts';
import { reasonCodeOf } from '../../../checkers/compose.ts';
import { evidenceOf, withDeferredGaps } from '../../core/spec/blind-spots.ts';
import { lacksFinalReads } from '../../core/spec/outcome.ts';
import type { RunSummary } from '../../findings/run-summary.ts';
import { violationsOf } from '../../findings/symptom.ts';
import { faultCountsIn } from '../../run/perform/fault-counts.ts';
import type { JudgedRun, StoppedRun } from '../../run/pool/run-task.ts';
import { isUnconfirmed } from '../../run/snapshots/confirm.ts';
import { StoreError } from '../../store/store-error.ts';
import type { SearchResult } from '../search.ts';
import type { Chunk, RunReport } from './chunk.ts';

/** The code of the unknown verdict of a run that was stopped for its cost. */
export const EXCESSIVE_COST = 'campaign:excessive-cost';

/** Identifies the test and trial that a run belongs to. */
type Origin = Pick<Chunk, 'testId' | 'trial'>;

/**
 * Converts run results to reports, skipping the runs that the pool has stopped. Throws a `StoreError` if a run crashed on a disk error, which says
 * nothing about the system under test.
 */
export function reportsOf(chunk: Origin, results: readonly SearchResult[]): RunReport[] {
  return results.flatMap((result) => {
    if (result.state === 'stopped') return result.excessiveCost ? [costlyReport(chunk, result)] : [];
    if (result.state === 'judged') return [judgedReport(chunk, result)];
    const { seed, error, blame, isHang, logs } = result;
    if (blame === 'disk') throw diskFailure(error);
    const mistake = blame === 'user' ? ({ mistake: true } as const) : {};
    return [
      {
        line: { ...crashLine(chunk, seed, error), ...mistake, ...(isHang && { isHang }) },
        took: 0,
        ...(logs && { logs }),
      },
    ];
  });
}

function costlyReport(
  origin: Origin,
  { seed, excessiveCost, counts = {}, cpu, logs }: StoppedRun,
): RunReport {
  const { operations = 0, faults = 0, nanos = 0 } = counts;
  const line = { ...costlyLine(origin, seed, excessiveCost!), operations, faults, nanos };
  return { line, took: excessiveCost!, ...(cpu && { cpu }), ...(logs && { logs }) };
}

/** The index line of a run that was stopped for its cost after `took` ms. The rest of the run may have a violation, so it is unknown. */
export function costlyLine(origin: Origin, seed: RunSummary['seed'], took: number): RunSummary {
  const reason = `unknown: too costly a run, stopped after ${Math.round(took / 1e3)} s`;
  return { ...crashLine(origin, seed, reason), valid: 'unknown', names: { [reason]: EXCESSIVE_COST } };
}

export function diskFailure(error: string): StoreError {
  return new StoreError(`a run failed because of a disk error on ${hostname()}: ${error}`);
}

/** Builds the index line of a run that crashed without a verdict. */
export function crashLine({ testId, trial }: Origin, seed: RunSummary['seed'], error: string): RunSummary {
  const kinds = [error.split('\n')[0]!];
  return { testId, seed, trial, valid: 'crashed', operations: 0, faults: 0, events: 0, nanos: 0, kinds };
}

function judgedReport(
  { testId, trial }: Origin,
  {
    seed,
    outcome: alone,
    history,
    logs,
    took,
    cpu,
    seen,
    sites,
    behaviours,
    errors,
    isShortened,
    isFromSnapshot,
    further,
    native,
    trials,
  }: JudgedRun & SearchResult,
): RunReport {
  const outcome = withDeferredGaps(alone);
  const { valid, fingerprint, counts } = outcome;
  const evidence = evidenceOf(outcome.verdicts);
  const commands = commandUseIn(outcome.verdicts);
  const struck = faultCountsIn(counts);
  const line: RunSummary = {
    testId,
    seed,
    trial,
    valid,
    fingerprint,
    operations: counts.operations ?? 0,
    faults: counts.faults ?? 0,
    events: counts.events ?? 0,
    ...(isFromSnapshot && { isFromSnapshot }),
    nanos: counts.nanos ?? 0,
    ...(counts.failover && { failover: counts.failover }),
    ...(valid === true ? {} : { kinds: failureKinds(outcome) }),
    ...evidence,
    ...(trials && { trials }),
    ...(isUnconfirmed(outcome) && { isUnconfirmed: true }),
    ...(lacksFinalReads(outcome) && { lacksFinalReads: true }),
    ...(struck && { struck }),
    ...(isShortened && { isShortened }),
    ...(commands && { commands }),
    ...(native && { native }),
    ...(valid === 'unknown' && { names: { ...evidence.names, ...reasonCodes(outcome.verdicts) } }),
    ...(seen === undefined ? {} : { seen }),
  };
  return {
    line,
    took,
    ...(cpu && { cpu }),
    ...(sites && { sites }),
    ...(behaviours && { behaviours, errors }),
    ...(isShortened && { timeLimit: outcome.spec.timeLimit }),
    ...(further && { further: reportsOf({ testId, trial }, further) }),
    ...(history === undefined || outcome !== alone ? {} : { whole: { outcome, history, logs } }),
  };
}

/** Returns a run's line with all of its anomaly kinds, so that a frequent bug does not hide a rare bug. */
export function withAllKinds({ line, whole }: RunReport): RunSummary {
  if (line.valid !== false || whole === undefined) return line;
  const kinds = whole.outcome.verdicts.flatMap(violationsOf).map(({ kind }) => kind);
  return kinds.length === 0 ? line : { ...line, kinds: [...new Set(kinds)] };
}

/** Maps the reason of each unknown verdict to its stable code. */
function reasonCodes(verdicts: readonly Verdict[]): Record<string, string> {
  const unknown = verdicts.filter(({ valid }) => valid === 'unknown');
  return Object.fromEntries(
    unknown.map((verdict) => [`unknown: ${verdict.reason ?? verdict.checker}`, reasonCodeOf(verdict)]),
  );
}

/** The kind of the first anomaly of each verdict, or the reasons of the unknown verdicts. */
function failureKinds({ valid, verdicts }: JudgedRun['outcome']): string[] {
  const kinds =
    valid === false
      ? verdicts.flatMap(({ anomalies: [first] }) => (first === undefined ? [] : [first.kind]))
      : Object.keys(reasonCodes(verdicts));
  return [...new Set(kinds)];
}

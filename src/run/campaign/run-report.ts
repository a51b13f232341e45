import { hostname } from 'node:os';
import type { Verdict } from '../../../checkers/checker.ts';
import { reasonCodeOf } from '../../../checkers/compose.ts';
import { evidenceOf } from '../../core/spec/blind-spots.ts';
import { StoreError } from '../../store/store-error.ts';
import type { JudgedRun, RunResult } from '../pool/run-task.ts';
import type { Chunk, RunLine, RunReport } from './chunk.ts';
import { violationsOf } from './findings/symptoms.ts';

/** The test of a run. */
type Origin = Pick<Chunk, 'cell' | 'trial'>;

/**
 * Reports of runs that are over; runs that were stopped have none. Throws a `StoreError` where a disk failed, since that says nothing about
 * the run.
 */
export function reportsOf(chunk: Origin, results: readonly RunResult[]): RunReport[] {
  return results.flatMap((result) => {
    if (result.state === 'stopped') return [];
    if (result.state === 'judged') return [judged(chunk, result)];
    const { seed, error, blame } = result;
    if (blame === 'disk') throw new StoreError(`the disk of ${hostname()} failed a run: ${error}`);
    const mistake = blame === 'user' ? ({ mistake: true } as const) : {};
    return [{ line: { ...crashLine(chunk, seed, error), ...mistake }, took: 0 }];
  });
}

/** The line of a run that crashed, and so has no verdict. */
export function crashLine({ cell, trial }: Origin, seed: RunLine['seed'], error: string): RunLine {
  const kinds = [error.split('\n')[0]!];
  return { cell, seed, trial, valid: 'crashed', operations: 0, faults: 0, events: 0, nanos: 0, kinds };
}

function judged(
  { cell, trial }: Origin,
  { seed, outcome, history, logs, took, seen, sites }: JudgedRun,
): RunReport {
  const { valid, fingerprint, counts } = outcome;
  const evidence = evidenceOf(outcome.verdicts);
  const line: RunLine = {
    cell,
    seed,
    trial,
    valid,
    fingerprint,
    operations: counts.operations ?? 0,
    faults: counts.faults ?? 0,
    events: counts.events ?? 0,
    nanos: counts.nanos ?? 0,
    ...(valid === true ? {} : { kinds: failureKinds(outcome) }),
    ...evidence,
    ...(valid === 'unknown' && { names: { ...evidence.names, ...reasonCodes(outcome.verdicts) } }),
    ...(seen === undefined ? {} : { seen }),
  };
  return {
    line,
    took,
    ...(sites && { sites }),
    ...(history === undefined ? {} : { whole: { outcome, history, logs } }),
  };
}

/** The line of a run with every kind of anomaly that it shows, so that a frequent bug does not hide a rare one. */
export function withAllKinds({ line, whole }: RunReport): RunLine {
  if (line.valid !== false || whole === undefined) return line;
  const kinds = whole.outcome.verdicts.flatMap(violationsOf).map(({ kind }) => kind);
  return kinds.length === 0 ? line : { ...line, kinds: [...new Set(kinds)] };
}

/** The codes of the unknown verdicts, by their reasons. */
function reasonCodes(verdicts: readonly Verdict[]): Record<string, string> {
  const unknown = verdicts.filter(({ valid }) => valid === 'unknown');
  return Object.fromEntries(
    unknown.map((one) => [`unknown: ${one.reason ?? one.checker}`, reasonCodeOf(one)]),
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

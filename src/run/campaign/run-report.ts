import { hostname } from 'node:os';
import type { Verdict } from '../../../checkers/checker.ts';
import { type AnomalyKind, REFUTES, refutedBy } from '../../../checkers/transactions/anomalies.ts';
import type { ConsistencyModel } from '../../../checkers/transactions/models.ts';
import { evidenceOf } from '../../core/spec/blind-spots.ts';
import { StoreError } from '../../store/store-error.ts';
import type { JudgedRun, RunResult } from '../pool/run-task.ts';
import type { Chunk, RunLine, RunReport } from './chunk.ts';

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

function judged({ cell, trial }: Origin, { seed, outcome, history, took, seen }: JudgedRun): RunReport {
  const { valid, fingerprint, counts } = outcome;
  const { doubts, reached } = evidenceOf(outcome.verdicts);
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
    ...(doubts.length === 0 ? {} : { doubts }),
    ...(Object.keys(reached).length === 0 ? {} : { reached }),
    ...(seen === undefined ? {} : { seen }),
  };
  return { line, took, ...(history === undefined ? {} : { whole: { outcome, history } }) };
}

/** The line of a run with every kind of anomaly that it shows, so that a frequent bug does not hide a rare one. */
export function withAllKinds({ line, whole }: RunReport): RunLine {
  if (line.valid !== false || whole === undefined) return line;
  const kinds = whole.outcome.verdicts.flatMap(violatedKinds);
  return kinds.length === 0 ? line : { ...line, kinds: [...new Set(kinds)] };
}

/** A verdict on transactions also lists the anomalies that its model permits. */
function violatedKinds({ valid, anomalies, details }: Verdict): string[] {
  if (valid !== false) return [];
  const model = (details as { readonly model?: ConsistencyModel } | undefined)?.model;
  return anomalies
    .map(({ kind }) => kind)
    .filter((kind) => model === undefined || !(kind in REFUTES) || refutedBy(kind as AnomalyKind).has(model));
}

/** The kind of the first anomaly of each verdict, or the reasons of the unknown verdicts. */
function failureKinds({ valid, verdicts }: JudgedRun['outcome']): string[] {
  const kinds =
    valid === false
      ? verdicts.flatMap(({ anomalies: [first] }) => (first === undefined ? [] : [first.kind]))
      : verdicts.flatMap(({ valid: one, checker, reason = checker }) =>
          one === 'unknown' ? [`unknown: ${reason}`] : [],
        );
  return [...new Set(kinds)];
}

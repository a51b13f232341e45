import type { Verdict } from '../../../checkers/checker.ts';
import type { History } from '../../../histories/history.ts';
import { OK } from '../../../histories/op.ts';
import { CONTRACTS } from '../../../workloads/operations/contracts.ts';
import { shapesOf } from '../../../workloads/operations/operation.ts';
import { matcherOf } from '../../../workloads/operations/shape.ts';
import { own } from '../../core/world/own.ts';

const MAX_VALUE_LENGTH = 200;

/**
 * Returns an error message if, for some operation `f`, no result has the shape that the workload expects. That indicates a
 * client bug. A malformed result among well-formed results is left to the checkers, since the server may have caused it.
 */
export function wrongResult(workload: string, history: History): string | undefined {
  const contract = own(CONTRACTS, workload);
  if (contract === undefined) return undefined;
  const shapes = shapesOf(contract);
  for (const [f, { returns }] of Object.entries(contract.operations)) {
    if (returns === undefined) continue;
    const matches = matcherOf(returns, shapes);
    const results = resultsOf(f, history).filter((value) => value != null || !matches(null));
    if (contract.computesWith === 'positions' && results.length > 0 && results.every(hasRoundedInteger))
      return `the client's ${f} returned integers beyond 2^53, which the workload ${workload} cannot compare exactly; subtract a base from them in the client`;
    if (f === 'txn' && writesTextButReadsNumbers(results))
      return "the client's txn returned written numbers as text, but read them as numbers; return the steps that write unchanged";
    if (results.length === 0 || results.some(matches)) continue;
    const shown = JSON.stringify(results[0] ?? null, (_, value) =>
      typeof value === 'bigint' ? Number(value) : value,
    );
    const usedShapes = Object.entries(shapes).filter(([name]) => new RegExp(`\\b${name}\\b`).test(returns));
    const where = usedShapes.map(([name, shape]) => `, where ${name} is ${shape}`).join('');
    return `the client's ${f} returned the value ${shown.slice(0, MAX_VALUE_LENGTH)}, but the workload ${workload} expects ${returns}${where}; docs/systems/workloads.md describes every operation`;
  }
  return undefined;
}

function writesTextButReadsNumbers(transactions: readonly unknown[]): boolean {
  const steps: unknown[][] = transactions.flat().filter(Array.isArray);
  return (
    steps.some(([f, , value]) => (f === 'w' || f === 'append') && typeof value === 'string') &&
    steps.some(([f, , value]) => f === 'r' && typeof [value].flat()[0] === 'number')
  );
}

function hasRoundedInteger(value: unknown): boolean {
  if (typeof value === 'number') return Math.abs(value) > Number.MAX_SAFE_INTEGER;
  return typeof value === 'object' && value !== null && Object.values(value).some(hasRoundedInteger);
}

function resultsOf(f: string, history: History): unknown[] {
  const results: unknown[] = [];
  for (let i = 0; i < history.length; i++)
    if (history.type[i] === OK && history.fName(i) === f) results.push(history.value(i));
  return results;
}

/**
 * If the client's results have the wrong shape, replaces the failures of the workload's checkers with one `unknown` verdict.
 * The first `checkerCount` verdicts belong to the workload.
 */
export function withResultShapeCheck(
  verdicts: readonly Verdict[],
  checkerCount: number,
  workload: string,
  history: History,
  clientError?: string,
): readonly Verdict[] {
  const workloadVerdicts = verdicts.slice(0, checkerCount);
  const reason = workloadVerdicts.every(({ valid }) => valid === true)
    ? undefined
    : (clientError ?? wrongResult(workload, history));
  if (reason === undefined) return verdicts;
  const misread: Verdict = {
    checker: 'clients',
    valid: 'unknown',
    reason,
    anomalies: [],
    counts: {},
    vacuous: [],
  };
  return [
    misread,
    ...workloadVerdicts.filter(({ valid }) => valid === true),
    ...verdicts.slice(checkerCount),
  ];
}

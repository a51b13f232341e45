import { History } from '../histories/history.ts';
import { INFO, OK } from '../histories/op.ts';
import { firstIndex } from '../src/core/binary-search.ts';
import type { Checker, CheckOptions, Verdict } from './checker.ts';
import { Findings } from './findings.ts';
import { formatValue, nameOp } from './history/describe.ts';
import { identity } from './history/identity.ts';
import { MalformedValue } from './history/malformed.ts';
import { phrase } from './history/phrase.ts';

/** Each malformed result restarts the check. After this many, all results of the same shape are removed together. */
const MAX_SINGLE_REMOVALS = 8;

/**
 * Runs a checker. A result of the wrong shape is the anomaly *malformed-result*, and its operation counts as indeterminate, so
 * that the rest of the history is still checked. If no result of that function has the right shape, the client is at fault,
 * and the checker's error is rethrown.
 */
export function checkDespiteMalformedResults(
  checker: Checker,
  history: History,
  options: CheckOptions,
): Verdict {
  const errors = new Map<number, MalformedValue>();
  let remaining = history;
  let verdict: Verdict | undefined;
  while (verdict === undefined) {
    try {
      verdict = checker.check(remaining, options);
    } catch (error) {
      if (!(error instanceof MalformedValue)) throw error;
      const event = firstIndex(0, history.length, (i) => history.origin(i) >= error.event);
      if (remaining.type[event] !== OK) throw [...errors.values(), error][0];
      errors.set(event, error);
      remaining = withoutResults(
        remaining,
        errors.size > MAX_SINGLE_REMOVALS ? resultsLike(remaining, event) : [event],
      );
    }
  }
  if (errors.size === 0) return verdict;
  const findings = new Findings(history);
  for (const [event, error] of errors) {
    if (!resultsOf(remaining, event).some((i) => hasOwnResult(remaining, i))) throw error;
    const explain = () =>
      phrase`${nameOp(history, event)} returned ${formatValue(history.value(event))}, but the result must be ${error.expected}.`;
    findings.add('malformed-result', [event], explain, history.key(event));
  }
  // Another checker of the same operations reports them.
  if (verdict.property === 'liveness' || checker.covers?.length === 0) return verdict;
  const { reason: _, code: __, ...decided } = verdict;
  const total = history.type.reduce((sum, type, i) => sum + Number(type !== remaining.type[i]), 0);
  const anomalies = [...(verdict.valid === false ? verdict.anomalies : []), ...findings.anomalies()];
  return { ...decided, valid: false, anomalies, counts: { ...verdict.counts, 'malformed-result': total } };
}

function withoutResults(history: History, events: readonly number[]): History {
  const [type, values] = [history.type.slice(), history.columns.values.slice()];
  for (const i of events) {
    type[i] = INFO;
    // Only a transaction can lack its invocation, and its steps are then unknown.
    values[i] = history.pair[i]! < 0 ? [] : values[history.pair[i]!];
  }
  return new History({ ...history.columns, type, values });
}

/** The successful completions with the function of `event`. */
function resultsOf({ type, f }: History, event: number): number[] {
  return [...type.keys()].filter((i) => type[i] === OK && f[i] === f[event]);
}

function resultsLike(history: History, event: number): number[] {
  const shape = shapeOf(history.value(event));
  return resultsOf(history, event).filter((i) => shapeOf(history.value(i)) === shape);
}

/** Describes the types in a value, regardless of the number and the order of its parts. It keeps the name of a micro-operation. */
function shapeOf(value: unknown, depth = 0): string {
  if (value === null) return 'null';
  if (typeof value !== 'object' || depth > 3) return typeof value;
  const parts = Object.values(value).map((part) => shapeOf(part, depth + 1));
  const isStep = depth === 1 && Array.isArray(value) && typeof value[0] === 'string';
  return isStep
    ? `${value[0]}(${parts})`
    : `${Array.isArray(value) ? 'array' : 'object'}(${[...new Set(parts)].sort()})`;
}

/** Null, or an echo of the argument, does not show that the client can decode a result. */
function hasOwnResult(history: History, i: number): boolean {
  const result = identity(history.value(i));
  return result !== null && result !== identity(history.value(history.pair[i]!));
}

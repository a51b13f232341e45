import type { History } from '../histories/history.ts';
import { INVOKE, NEMESIS } from '../histories/op.ts';
import { printable } from '../histories/text/printable.ts';
import { withoutUnsupportedEffects } from './any-run/unsupported.ts';
import { blindSpotsIn, blindSpotVerdictFields } from './blind-spot.ts';
import type { Checker, CheckOptions, Validity, Verdict } from './checker.ts';
import { formatValue, list } from './history/describe.ts';
import type { Part } from './history/phrase.ts';
import { judgedWithoutRequests } from './history/without-requests.ts';
import { checkDespiteMalformedResults } from './malformed-results.ts';
import { withInvisibleWrites } from './replicated/invisible-writes.ts';
import { transactionModelsOf } from './suited/transaction-models.ts';

/**
 * Combines results: false if any is false, otherwise `unknown` if any is, otherwise true (also for an empty
 * list).
 */
export function together(validities: Iterable<Validity>): Validity {
  let combined: Validity = true;
  for (const valid of validities) {
    if (valid === false) return false;
    if (valid === 'unknown') combined = 'unknown';
  }
  return combined;
}

/**
 * Runs one checker. If it throws, the verdict is `unknown`, with the error as `reason` and its location in
 * `details`.
 */
export function runChecker(checker: Checker, history: History, options: CheckOptions): Verdict {
  const verdict = judgedWithoutRequests(history, (recorded) => verdictOf(checker, recorded, options));
  return escapeVerdict(withoutUnsupportedEffects(withInvisibleWrites(verdict, history), history));
}

function verdictOf(checker: Checker, history: History, options: CheckOptions): Verdict {
  const unhandled = unhandledFunctions(checker, history);
  if (unhandled.length > 0) {
    const [expected, actual] = [checker.looksAt!, unhandled].map((names) => list(names.map(formatValue)));
    const reason = `${checker.name} looks at ${expected}, but the clients did only ${actual}${unhandled.includes('txn') ? modelAdvice(checker) : ''}`;
    return { ...undecided(checker, reason), code: 'unchecked-operations' };
  }
  try {
    return withEmptyComparison(checkDespiteMalformedResults(checker, history, options));
  } catch (error) {
    return {
      ...undecided(checker, `the checker ${checker.name} failed: ${String(error)}`),
      code: 'checker-error',
      ...(error instanceof Error ? { details: { stack: error.stack } } : {}),
    };
  }
}

function modelAdvice({ name }: Checker): string {
  const [model = 'serializable'] = transactionModelsOf(name);
  return `; transactions need a model: declare it as a guarantee, or use momus check --model ${model} or serializable({ model: '${model}' })`;
}

/** Adds a blind spot to a passing verdict that compared nothing, unless the checker already reported a blind spot. */
function withEmptyComparison(verdict: Verdict): Verdict {
  const { checker, valid, compared, vacuous } = verdict;
  if (valid !== true || compared?.count !== 0 || vacuous.length > 0) return verdict;
  return {
    ...verdict,
    vacuous: [`the checker ${checker} had no ${compared.unit} to compare, so it could not have failed`],
  };
}

/** Creates an `unknown` verdict with the reason why the checker could not decide. */
export function undecided({ name }: Checker, reason: string): Verdict {
  return { checker: name, valid: 'unknown', anomalies: [], counts: {}, vacuous: [], reason };
}

/** Returns a stable code for the reason of an `unknown` verdict, which does not depend on the wording. */
export function reasonCodeOf({ checker, code }: Verdict): string {
  return code === undefined ? checker : `${checker}:${code}`;
}

/**
 * If the checker handles none of the clients' operations, and so could never fail, returns their names. Otherwise
 * returns [].
 */
function unhandledFunctions({ looksAt }: Checker, history: History): string[] {
  if (looksAt === undefined || looksAt.some((f) => history.fNames.includes(f))) return [];
  const seen = new Set<string>();
  for (let i = 0; i < history.length; i++)
    if (history.type[i] === INVOKE && history.process[i] !== NEMESIS) seen.add(history.fName(i));
  return [...seen];
}

/** Escapes unprintable characters in a verdict's messages, which include names and values from the history. */
export function escapeVerdict(verdict: Verdict): Verdict {
  const { anomalies, vacuous, names, reason, notes } = verdict;
  return {
    ...verdict,
    anomalies: anomalies.map((anomaly) => ({
      ...anomaly,
      message: printable(anomaly.message),
      ...(anomaly.parts && { parts: anomaly.parts.map(printablePart) }),
      ...(anomaly.edges && { edges: anomaly.edges.map((edge) => ({ ...edge, text: printable(edge.text) })) }),
    })),
    vacuous: vacuous.map(printable),
    ...(names && { names: printableNames(names, vacuous) }),
    ...(reason === undefined ? {} : { reason: printable(reason) }),
    ...(notes === undefined ? {} : { notes: notes.map(printable) }),
  };
}

function printableNames(
  names: Readonly<Record<string, string>>,
  vacuous: readonly string[],
): Record<string, string> {
  return Object.fromEntries(
    Object.entries(names).map(([text, name]) => [
      vacuous.includes(text) ? printable(text) : text,
      printable(name),
    ]),
  );
}

function printablePart(part: Part): Part {
  if (typeof part === 'string') return printable(part);
  const { text, node } = part;
  return { ...part, text: printable(text), ...(node !== undefined && { node: printable(node) }) };
}

/** Runs checkers in order and returns their verdicts. Each gets the full budget. */
export function runCheckers(
  checkers: readonly Checker[],
  history: History,
  options: CheckOptions,
): Verdict[] {
  return checkers.map((checker) => runChecker(checker, history, options));
}

/**
 * Combines checkers into one that is valid if all of them are. It merges their anomalies and warnings, names
 * counts `checker: count`, and keeps the individual verdicts in `details.verdicts`.
 */
export function compose(name: string, checkers: readonly Checker[]): Checker {
  return {
    name,
    about: `all of ${checkers.map((checker) => checker.name).join(', ')}`,
    covers: checkers.flatMap(({ covers, looksAt }) => covers ?? looksAt ?? ['*']),
    selectsValues: checkers.some(({ selectsValues }) => selectsValues),
    check: (history, options) => mergeVerdicts(name, runCheckers(checkers, history, options)),
  };
}

function mergeVerdicts(name: string, verdicts: readonly Verdict[]): Verdict {
  const counts = verdicts.flatMap((verdict) =>
    Object.entries(verdict.counts).map(([counter, n]) => [`${verdict.checker}: ${counter}`, n] as const),
  );
  const compared = verdicts.flatMap((verdict) => verdict.compared ?? []);
  const reasons = verdicts.flatMap(({ reason }) => (reason === undefined ? [] : [reason]));
  return {
    checker: name,
    valid: together(verdicts.map(({ valid }) => valid)),
    anomalies: verdicts.flatMap(({ anomalies }) => anomalies).sort((a, b) => a.ops.length - b.ops.length),
    counts: Object.fromEntries(counts),
    ...(compared.length > 0 && {
      compared: {
        count: compared.reduce((sum, { count }) => sum + count, 0),
        unit: compared.every(({ unit }) => unit === compared[0]!.unit) ? compared[0]!.unit : 'observation',
      },
    }),
    ...blindSpotVerdictFields(verdicts.flatMap(blindSpotsIn)),
    reason: reasons.length === 0 ? undefined : reasons.join('; '),
    ...(reasons.length > 0 && {
      code: verdicts
        .filter(({ reason }) => reason)
        .map(reasonCodeOf)
        .join(' '),
    }),
    details: { verdicts },
  };
}

import type { History } from '../../histories/history.ts';
import { NEMESIS } from '../../histories/op.ts';
import { parseDiagnosis, quotesUnsupportedApi } from '../../histories/recorded-texts.ts';
import type { Anomaly, Verdict } from '../checker.ts';

/** The code of a verdict that is `unknown` because a program died of an unsupported feature. */
export const UNSUPPORTED = 'unsupported-feature';

/** Matches the errors that a program reports when its peer has died. */
const LOST_PEER =
  /ECONN|EPIPE|ETIMEDOUT|connect|broken pipe|\bEOF\b|fetch failed|hang up|closed|terminated|timed? ?out|unavailable/i;

/** Whether this event reports that a program or a test died of a feature that Momus does not support. */
export function isUnsupportedEnd(f: string, error: string | undefined): boolean {
  if (error === undefined) return false;
  if (f === 'process/exit') return parseDiagnosis(error) !== undefined;
  return (
    (f === 'process/crash' || f === 'client/crash' || f === 'test/failed') && quotesUnsupportedApi(error)
  );
}

/**
 * Finds the first process that died of an unsupported feature. Returns the event index and a sentence with the cause
 * and remedy.
 */
export function firstUnsupportedEnd(
  history: History,
): { readonly index: number; readonly reason: string } | null {
  for (let index = 0; index < history.length; index++)
    if (history.process[index] === NEMESIS && isUnsupportedEnd(history.fName(index), history.error(index)))
      return { index, reason: reasonAt(history, index) };
  return null;
}

function reasonAt(history: History, index: number): string {
  const {
    process = 'a program',
    at,
    log = [],
  } = (history.value(index) ?? {}) as {
    process?: string;
    at?: string | null;
    log?: readonly string[];
  };
  const [node, error] = [history.node(index), history.error(index)!];
  const subject =
    history.fName(index) === 'test/failed' ? 'the test' : node ? `${process} on ${node}` : process;
  const diagnosis = parseDiagnosis(error);
  if (diagnosis === undefined)
    return `${subject} ended because Momus does not support what it used${at ? ` at ${at}` : ''}: ${error}`;
  const { feature, where } = diagnosis;
  const message = log.findLast((line) => /^[^\s}]/.test(line)) ?? log.at(-1);
  const quote = message === undefined ? '' : `. Its own message: ${message.trim()}`;
  return `${subject} ended because ${feature} is not supported in ${where}; try --world ${where === 'virtual time' ? 'linux' : 'virtual'}${quote}`;
}

/**
 * Downgrades to `unknown` the violations that may result from a program dying of an unsupported feature,
 * because Momus caused that death. Keeps violations that were complete before it, and other programs' crashes
 * unless they report a lost peer.
 */
export function withoutUnsupportedEffects(verdict: Verdict, history: History): Verdict {
  const end = verdict.valid === false ? firstUnsupportedEnd(history) : null;
  if (end === null) return verdict;
  const isIndependent = ({ kind, error = '', ops }: Anomaly): boolean =>
    (ops.length > 0 && ops.every((op) => Math.max(op, history.pair[op] ?? op) < end.index)) ||
    (kind === 'crashed' && !LOST_PEER.test(error));
  const anomalies = verdict.anomalies.filter(isIndependent);
  if (anomalies.length > 0) return { ...verdict, anomalies };
  const notes = verdict.anomalies
    .slice(0, 1)
    .map(({ message }) => `not counted as a violation, since it may be a consequence: ${message}`);
  return {
    ...verdict,
    valid: 'unknown',
    anomalies,
    reason: end.reason,
    code: UNSUPPORTED,
    notes: [...(verdict.notes ?? []), ...notes],
  };
}

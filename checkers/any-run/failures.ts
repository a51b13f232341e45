import type { History } from '../../histories/history.ts';
import { NEMESIS } from '../../histories/op.ts';
import type { Anomaly, Checker, Verdict } from '../checker.ts';
import { operationsAbout } from '../history/subjects.ts';
import { requireKnownOptions } from '../known-options.ts';
import { type Explanation, explained } from './explained.ts';

/** Event name (`f`) that records an exception thrown by a function test. */
const FAILED = 'test/failed';

/** Options of `failures`. */
export interface FailuresOptions {
  /**
   * Whether to also report exceptions thrown by `check`. Set it to false if that checker's verdict is shown
   * too.
   */
  readonly ofCheckers?: boolean;
}

/** The value of a `test/failed` event. */
interface FailedValue extends Explanation {
  readonly at?: string | null;
  readonly stack?: readonly string[];
  /** The full message, if it has several lines. */
  readonly message?: string;
  /** The last lines that each machine had printed. */
  readonly output?: Readonly<Record<string, readonly string[]>>;
  /** Name of the checker that found a violation, if `check` threw the exception. */
  readonly checker?: string;
}

/** Each machine's last timestamped output lines when the test failed. Empty if it did not fail. */
export function lastOutput(history: History): Readonly<Record<string, readonly string[]>> {
  // A test's exception is the last event of its history.
  const last = history.length - 1;
  if (last < 0 || history.process[last] !== NEMESIS || history.fName(last) !== FAILED) return {};
  return ((history.value(last) ?? {}) as FailedValue).output ?? {};
}

/** Reports a test function that threw as `failed`, with the message and location. */
export function failures(options: FailuresOptions = {}): Checker {
  requireKnownOptions('failures', options, { ofCheckers: 0 });
  const { ofCheckers = true } = options;
  return {
    name: 'failures',
    about: 'finds a function test that threw a failed assertion or another error',
    covers: [],
    check: (history) => checkFailures(history, ofCheckers),
  };
}

function checkFailures(history: History, ofCheckers: boolean): Verdict {
  const anomalies: Anomaly[] = [];
  for (let i = 0; i < history.length; i++) {
    if (history.process[i] !== NEMESIS || history.fName(i) !== FAILED) continue;
    const value = (history.value(i) ?? {}) as FailedValue;
    if (value.checker !== undefined && !ofCheckers) continue;
    const relatedOps = value.checker === undefined ? operationsAbout(history, i) : [];
    const error = history.error(i) ?? 'an unknown error';
    const anomaly = anomalyOf(value, error, [...relatedOps, i]);
    anomalies.push({ ...anomaly, error: history.marks(i)?.messageCode ?? error });
  }
  return {
    checker: 'failures',
    valid: anomalies.length === 0,
    anomalies,
    counts: { failed: anomalies.length },
    vacuous: [],
  };
}

function anomalyOf(value: FailedValue, error: string, ops: readonly number[]): Anomaly {
  const { at, stack = [], message } = value;
  const [first = error, ...otherLines] = message?.trimStart().split('\n') ?? [];
  return {
    kind: 'failed',
    message: at ? `${explained(first.replace(/:$/, ''), value)} at ${at}` : explained(first, value),
    ops,
    ...(at && { at }),
    stack: [...otherLines, ...stack.map((frame) => `at ${frame}`)],
  };
}

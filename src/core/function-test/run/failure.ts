import { basename } from 'node:path';
import { inspect } from 'node:util';
import { isNativeError } from 'node:util/types';
import { type Explanation, explained } from '../../../../checkers/any-run/explained.ts';
import type { MessageCode } from '../../../../histories/op.ts';
import { propertyOf } from '../../errors/property-of.ts';
import { CAUSED, thrownBy } from '../../errors/thrown.ts';
import { pathForDisplay } from '../../text/place.ts';
import type { Observation } from '../../world/world.ts';
import { TESTER } from './tester.ts';

/** The history event for a failed test. */
export const FAILED = 'test/failed';

/** A source location in a test, with its call stack. */
export interface Place {
  /** The innermost location in the test's own code. */
  readonly at: string | null;
  readonly stack: readonly string[];
}

/** An error that a test threw, as plain data for the history and reports. */
export interface TestFailure extends Place, Explanation {
  /** The error's name and message, on one line. */
  readonly error: string;
  /** The full message, if it has several lines, such as an assertion's diff. */
  readonly message?: string | undefined;
  /** The values that an assertion compared, formatted. */
  readonly actual?: string | undefined;
  readonly expected?: string | undefined;
  /** The checker whose violation caused the error, if any. */
  readonly checker?: string | undefined;
  /** Set if Momus itself failed the test. `error` is then one of Momus's messages. */
  readonly code?: MessageCode | undefined;
}

/** An error in the form that test runners display. It contains local paths, so it is never recorded in a history. */
export interface ThrownInside {
  readonly name: string;
  readonly message: string;
  readonly stack: string;
  /** The values that an assertion compared. Values that cannot be cloned are formatted as text. */
  readonly actual?: unknown;
  readonly expected?: unknown;
}

/** Maximum length of a message or a formatted value. */
const MAX_LENGTH = 10_000;

/** Describes an error that a test threw. Call it while the test's process is alive, since that process formats the stack. */
export function failureOf(error: unknown): TestFailure {
  const { error: summary, at = syntaxErrorLocation(error), stack } = thrownBy(error);
  const message = propertyOf(error, 'message');
  const [actual, expected] = [propertyOf(error, 'actual'), propertyOf(error, 'expected')];
  const isMultiline = typeof message === 'string' && message.includes('\n');
  const hasComparison = actual !== undefined || expected !== undefined;
  return {
    error: summary,
    at,
    stack,
    ...(isMultiline ? { message: message.slice(0, MAX_LENGTH) } : {}),
    ...(hasComparison ? { actual: formatValue(actual), expected: formatValue(expected) } : {}),
  };
}

/** Describes the origin of an uncaught error, as in `unhandled rejection in shop.test.mjs on api (is an await missing?)`. */
export function uncaughtIn(file: string, how = 'uncaught exception', host = TESTER): string {
  const where = host === TESTER ? '' : ` on ${host}`;
  const advice = how === 'unhandled rejection' ? ' (is an await missing?)' : '';
  return `${how} in ${basename(file)}${where}${advice}`;
}

/** Returns a failure if the test set a non-zero `process.exitCode`. */
export function failureByExitCode(code: unknown): TestFailure | undefined {
  return Number(code ?? 0) === 0
    ? undefined
    : { error: `the test set process.exitCode to ${code}`, code: 'test-exit-code', at: null, stack: [] };
}

/** Explains why a test file cannot be loaded. The message of a `UsageError` already includes the location. */
export function describeLoadFailure(file: string, { error, at }: TestFailure): string {
  if (error.startsWith('UsageError: ')) return error.slice('UsageError: '.length);
  return `${at ?? pathForDisplay(file)}: ${error}`;
}

/** Returns the location of a syntax error. Node prints it above the stack, as `/path/a.mjs:3`, and not in a frame. */
function syntaxErrorLocation(error: unknown): string | null {
  if (!isNativeError(error) || error.name !== 'SyntaxError') return null;
  const [, path, line] = /^(?:file:\/\/)?(\/.+?):(\d+)\n/.exec(error.stack ?? '') ?? [];
  return path === undefined ? null : `${basename(path)}:${line}`;
}

/** Describes an error for a test runner, with the causes and hints of `failure`. Call it while the test's process is alive. */
export function thrownInside(error: unknown, failure?: TestFailure): ThrownInside {
  const text = (property: string) => {
    const value = propertyOf(error, property);
    return typeof value === 'string' ? value : undefined;
  };
  const message = text('message') ?? (typeof error === 'string' ? error : thrownBy(error).error);
  const causes = message.includes(CAUSED) ? [] : (failure?.error.split(CAUSED).slice(1) ?? []);
  return {
    name: text('name') ?? 'Error',
    message: explained([message, ...causes].join(CAUSED), failure ?? {}),
    stack: text('stack') ?? '',
    actual: portable(propertyOf(error, 'actual')),
    expected: portable(propertyOf(error, 'expected')),
  };
}

function portable(value: unknown): unknown {
  try {
    return structuredClone(value);
  } catch {
    return formatValue(value);
  }
}

/** Returns the history event for a failure, with each host's last lines of output. */
export function failedEvent(
  { error, code: _, ...value }: TestFailure,
  output: Readonly<Record<string, readonly string[]>>,
): Observation {
  return { f: FAILED, value: Object.keys(output).length === 0 ? value : { ...value, output }, error };
}

function formatValue(value: unknown): string {
  return inspect(value, { depth: 10, sorted: true, breakLength: 80 }).slice(0, MAX_LENGTH);
}

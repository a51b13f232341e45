import { basename } from 'node:path';
import { inspect } from 'node:util';
import { isNativeError } from 'node:util/types';
import { type Explanation, explained } from '../../../../checkers/any-run/explained.ts';
import { propertyOf } from '../../errors/property-of.ts';
import { CAUSED, thrownBy } from '../../errors/thrown.ts';
import { shownFile } from '../../text/place.ts';
import type { Observation } from '../../world/world.ts';
import { TESTER } from './tester.ts';

/** The event of the history for a test that has failed. */
export const FAILED = 'test/failed';

/** A line of a test, with the calls that led there. */
export interface Place {
  /** The innermost place in the test's own code. */
  readonly at: string | null;
  readonly stack: readonly string[];
}

/** An error that a test threw, for the history and for people. Plain data. */
export interface TestFailure extends Place, Explanation {
  /** Its name and message on one line. */
  readonly error: string;
  /** Its whole message, where that has several lines: assertions show there what differs. */
  readonly message?: string | undefined;
  /** The values that an assertion compared, as texts. */
  readonly actual?: string | undefined;
  readonly expected?: string | undefined;
  /** The checker that had found a violation, if that was why. */
  readonly checker?: string | undefined;
}

/** The error as a test runner shows it best. It has paths of this machine, so it stands in no history. */
export interface ThrownInside {
  readonly name: string;
  readonly message: string;
  readonly stack: string;
  /** The values that an assertion compared; as texts where they can't leave their process. */
  readonly actual?: unknown;
  readonly expected?: unknown;
}

/** Characters kept of a text. */
const LONGEST = 10_000;

/** Describes an error that a test threw. Call it while its process still runs: stacks are made there. */
export function failureOf(error: unknown): TestFailure {
  const { error: what, at = syntaxPlace(error), stack } = thrownBy(error);
  const message = propertyOf(error, 'message');
  const [actual, expected] = [propertyOf(error, 'actual'), propertyOf(error, 'expected')];
  const isLong = typeof message === 'string' && message.includes('\n');
  const compares = actual !== undefined || expected !== undefined;
  return {
    error: what,
    at,
    stack,
    ...(isLong ? { message: message.slice(0, LONGEST) } : {}),
    ...(compares ? { actual: shown(actual), expected: shown(expected) } : {}),
  };
}

/** Says how an error came about that nobody caught, as in `unhandled rejection in shop.test.mjs on api (is an await missing?)`. */
export function uncaughtIn(file: string, how = 'uncaught exception', host = TESTER): string {
  const where = host === TESTER ? '' : ` on ${host}`;
  const advice = how === 'unhandled rejection' ? ' (is an await missing?)' : '';
  return `${how} in ${basename(file)}${where}${advice}`;
}

/** A test that has set an exit code other than 0 says by that, as programs do, that something failed. */
export function failureByExitCode(code: unknown): TestFailure | undefined {
  return Number(code ?? 0) === 0
    ? undefined
    : { error: `the test set process.exitCode to ${code}`, at: null, stack: [] };
}

/** Says why a test file can't be loaded. Messages of Momus name the place themselves. */
export function mistakeIn(file: string, { error, at }: TestFailure): string {
  if (error.startsWith('UsageError: ')) return error.slice('UsageError: '.length);
  return `${at ?? shownFile(file)}: ${error}`;
}

/** Finds the place of a syntax error, which stands above the stack, as `/path/a.mjs:3`: there are no calls. */
function syntaxPlace(error: unknown): string | null {
  if (!isNativeError(error) || error.name !== 'SyntaxError') return null;
  const [, path, line] = /^(?:file:\/\/)?(\/.+?):(\d+)\n/.exec(error.stack ?? '') ?? [];
  return path === undefined ? null : `${basename(path)}:${line}`;
}

/** Describes an error for a test runner. Call it while its process still runs. `failure`: adds what is known of it. */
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
    return shown(value);
  }
}

/** Makes the event for the history, with the last lines of output of each host. */
export function failedEvent(
  { error, ...value }: TestFailure,
  output: Readonly<Record<string, readonly string[]>>,
): Observation {
  return { f: FAILED, value: Object.keys(output).length === 0 ? value : { ...value, output }, error };
}

function shown(value: unknown): string {
  return inspect(value, { depth: 10, sorted: true, breakLength: 80 }).slice(0, LONGEST);
}

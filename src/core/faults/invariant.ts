// Runtime assertions about Momus's own state. The module is here because the disk model may not import from other directories.

/** Reports cross threads, processes and queues as plain strings, and are recognized by this prefix. */
const PREFIX = 'internal assertion failed: ';

/** A bug in Momus. The run in which it was raised has no verdict, and commands exit with code 70. */
export class InvariantError extends Error {
  override readonly name = 'InvariantError';

  /** Returns a copy with one more line in its report. */
  with(line: string): InvariantError {
    return new InvariantError(`${this.message}\n${line}`);
  }
}

interface State {
  /** The report of the first failure that `checked` has not yet thrown. */
  report: string | null;
  onFailure: ((report: string) => void) | null;
}

const KEY = Symbol.for('momus.invariant');

/** Shared by all copies of Momus in a thread: a program and a test runner may each import a copy. */
const STATE = ((globalThis as { [KEY]?: State })[KEY] ??= { report: null, onFailure: null });

/**
 * Asserts a property that no program, input or fault can violate. The failure is recorded before it is thrown, so a `catch` cannot
 * hide it. `actual` and `expected` appear in the report.
 */
export function invariant(
  condition: boolean,
  property: string,
  actual?: number,
  expected?: number,
): asserts condition {
  if (!condition) fail(property, actual, expected);
}

function fail(property: string, actual: number | undefined, expected: number | undefined): never {
  const values = [actual, expected].filter((value) => value !== undefined).join(' vs. ');
  // The first three lines are the title, this function and `invariant`.
  const frames = String(new Error().stack).split('\n').slice(3);
  const report = [
    `${PREFIX}${property}${values === '' ? '' : ` (${values})`}`,
    'This is a bug in Momus, not in the system under test. The run has no verdict.',
    ...frames,
  ].join('\n');
  recordFailure(report);
  throw new InvariantError(report);
}

/** Records a failed assertion for the current run of this thread. The report may come from a helper process. */
export function recordFailure(report: string): void {
  STATE.report ??= report;
  STATE.onFailure?.(report);
}

/** Whether an assertion has failed in the current run of this thread. */
export function hasFailedAssertion(): boolean {
  return STATE.report !== null;
}

/** Sets the function that is called before a failure is thrown. A process that serves one run at a time uses it to stop at once. */
export function onFailedAssertion(listener: State['onFailure']): void {
  STATE.onFailure = listener;
}

/** Performs a run. A recorded failure replaces its result or its error, and is cleared for the next run. */
export function checked<T>(run: () => Promise<T>): Promise<T> {
  return run().finally(() => {
    const { report } = STATE;
    STATE.report = null;
    if (report !== null) throw new InvariantError(report);
  });
}

/** Whether the text of an error is the report of a failed assertion. */
export function isAssertionReport(text: string): boolean {
  return text.startsWith(PREFIX);
}

/** Throws an `InvariantError` if the text of an error from another thread or process reports a failed assertion. */
export function rethrowAssertion(text: string): void {
  if (isAssertionReport(text)) throw new InvariantError(text);
}

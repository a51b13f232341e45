import type { History } from '../../histories/history.ts';
import type { Checker, Verdict } from '../checker.ts';
import { count, list } from '../history/describe.ts';
import { type Operation, operationsOf } from '../history/operations.ts';
import { type WatchedOperations, watched } from './watched-operations.ts';

/**
 * Creates a checker from a function of all operations, in invocation order. The function returns whether the
 * invariant holds, or the operations that violate it. A failed assertion also counts as a violation.
 */
export function invariant<A, R>(
  name: string,
  holds: (operations: readonly Operation<A, R>[]) => boolean | readonly Operation<A, R>[],
): Checker {
  return {
    name,
    about: `whether "${name}" holds`,
    selectsValues: true,
    check: (history) => verdictOf(name, holds as Holds, history),
  };
}

type Holds = (operations: readonly Operation[]) => boolean | readonly Operation[];

function verdictOf(name: string, holds: Holds, history: History): Verdict {
  const operations = operationsOf(history);
  const { message, broken, examined, unknownFields } = evaluateWatched(name, holds, operations);
  const ops = broken.map(({ event }) => history.origin(event));
  return {
    checker: name,
    valid: message === undefined,
    anomalies: message === undefined ? [] : [{ kind: name, message, ops }],
    counts: { operations: operations.length },
    compared: { count: examined.size, unit: 'operation' },
    vacuous:
      operations.length === 0
        ? ['no client performed an operation']
        : whyVacuous(name, examined.size, unknownFields),
  };
}

function whyVacuous(name: string, examined: number, unknownFields: ReadonlySet<string>): string[] {
  if (unknownFields.size > 0)
    return [
      `"${name}" read ${list([...unknownFields].map((field) => `.${field}`))}, which operations do not have; they have f, key, argument, result and outcome`,
    ];
  return examined === 0 ? [`"${name}" read no argument, result or outcome of any operation`] : [];
}

/** The result of evaluating an invariant: a message if it is violated, and the operations that violate it. */
interface Answer {
  readonly message?: string;
  readonly broken: readonly Operation[];
}

function evaluateWatched(
  name: string,
  holds: Holds,
  operations: readonly Operation[],
): Answer & Omit<WatchedOperations, 'operations'> {
  const watch = watched(operations);
  try {
    return { ...watch, ...evaluate(name, holds, watch.operations) };
  } catch (error) {
    // structuredClone rejects proxies, so retry without them. A clone reads every field anyway.
    if ((error as Partial<Error> | null)?.name !== 'DataCloneError') throw error;
    return { ...evaluate(name, holds, operations), examined: new Set(operations), unknownFields: new Set() };
  }
}

function evaluate(name: string, holds: Holds, operations: readonly Operation[]): Answer {
  let answer: unknown;
  try {
    answer = holds(operations);
  } catch (error) {
    const { name: thrown, message } = (error ?? {}) as Partial<Error>;
    if (thrown !== 'AssertionError') throw error;
    return { message: `"${name}" does not hold: ${message}`, broken: [] };
  }
  if (answer === true) return { broken: [] };
  if (answer === false) return { message: `"${name}" does not hold.`, broken: [] };
  // A function that returns nothing has checked nothing.
  if (!Array.isArray(answer))
    throw new TypeError(
      `invariant "${name}" answers true, false, or the operations that break it; got ${typeof (answer as PromiseLike<unknown> | undefined)?.then === 'function' ? 'a Promise, and it must not be async' : typeof answer}`,
    );
  if (answer.length === 0) return { broken: [] };
  return { message: `"${name}" is violated by ${count(answer.length, 'operation')}.`, broken: answer };
}

import type { Invocation } from '../../../core/world/client.ts';
import type { MessageBody } from '../../../core/world/message-deployment.ts';

/** The rule that an answer breaks: continues `n1 answered "read" with ...`. */
export class BrokenRule extends Error {
  override readonly name = 'BrokenRule';
}

/** How an operation of a client is asked for, and what its answer means. */
export interface Exchange {
  request(operation: Invocation): MessageBody;
  /** The operation's value. Throws a `BrokenRule` for an answer that can't mean any. */
  result(answer: MessageBody, operation: Invocation): unknown;
  /** The value that an error stands for, by its code: a key that does not exist holds nothing. */
  readonly means?: Readonly<Record<number, unknown>>;
  /** Whether it changes nothing, so that it surely had no effect if it failed. */
  readonly reads?: boolean;
}

/**
 * A field of an answer. Throws a `BrokenRule` if it is missing or `is` refuses it; `what` describes the value that it
 * must have.
 */
export function field<T>(
  answer: MessageBody,
  name: string,
  is: (value: unknown) => value is T,
  what: string,
): T {
  const value = answer[name];
  if (value === undefined) throw new BrokenRule(`it lacks "${name}", ${what}`);
  if (!is(value)) throw new BrokenRule(`its "${name}" must be ${what}`);
  return value;
}

export function isList(value: unknown): value is readonly unknown[] {
  return Array.isArray(value);
}

export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

export function isInteger(value: unknown): value is number {
  return Number.isSafeInteger(value);
}

export function isAnything(value: unknown): value is unknown {
  return value !== undefined;
}

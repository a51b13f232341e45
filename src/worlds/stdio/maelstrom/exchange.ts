import type { Invocation } from '../../../core/world/client.ts';
import type { MessageBody } from '../../../core/world/message-deployment.ts';

/** A protocol violation in a response. The message continues the sentence `n1 answered "read" with ...`. */
export class BrokenRule extends Error {
  override readonly name = 'BrokenRule';
}

/** How an operation is encoded as a request, and how its response is decoded. */
export interface Exchange {
  request(operation: Invocation): MessageBody;
  /** Decodes the operation's value. Throws a `BrokenRule` for an invalid response. */
  result(response: MessageBody, operation: Invocation): unknown;
  /** Error codes that count as success, with their values. For example, a read of a missing key returns null. */
  readonly means?: Readonly<Record<number, unknown>>;
  /** Whether the operation is read-only, so that any failure is definite. */
  readonly reads?: boolean;
}

/**
 * Reads a field of a response. Throws a `BrokenRule` if it is missing or fails the check `isValid`. `expected` describes the expected value.
 */
export function field<T>(
  response: MessageBody,
  name: string,
  isValid: (value: unknown) => value is T,
  expected: string,
): T {
  const value = response[name];
  if (value === undefined) throw new BrokenRule(`it lacks "${name}", ${expected}`);
  if (!isValid(value)) throw new BrokenRule(`its "${name}" must be ${expected}`);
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

import { propertyOf } from '../../errors/property-of.ts';
import type { CheckFailure } from './backend.ts';

/** Maximum number of causes followed, since a chain may be circular. */
const MAX_CAUSES = 10;

/** Whether a connection was refused, in which case the request cannot have had any effect. */
export function isRefused(error: unknown): boolean {
  let cause = error;
  for (let i = 0; i < MAX_CAUSES && cause !== undefined; i++) {
    if (propertyOf(cause, 'code') === 'ECONNREFUSED') return true;
    cause = propertyOf(cause, 'cause');
  }
  return false;
}

export function isAssertion(error: unknown): boolean {
  // While node:assert builds the stack, the name includes the error code.
  return /^AssertionError\b/.test(String(propertyOf(error, 'name')));
}

/** Errors that `check` has thrown for a violation. */
const violations = new WeakSet<object>();

/** Creates the error that `check` throws. */
export function checkError({ message, isViolation }: CheckFailure): Error {
  const error = new Error(message);
  if (isViolation) violations.add(error);
  return error;
}

/** Whether `check` threw this error for a violation. */
export function isViolation(error: unknown): boolean {
  return violations.has(error as object);
}

/** Describes an error in a few words, for the history. */
export function reasonOf(error: unknown): string {
  // Prefer string codes. Numeric codes, such as 23 for a timed-out request, are uninformative.
  const codes = [propertyOf(error, 'code'), propertyOf(propertyOf(error, 'cause'), 'code')];
  return String(codes.find((item) => typeof item === 'string') ?? messageOf(error));
}

/** Joins the messages of an error and its causes: `fetch failed: connect ECONNREFUSED 10.0.0.2:80`. */
export function messagesOf(error: unknown): string {
  const messages = new Set<string>();
  let cause = error;
  for (let i = 0; i < MAX_CAUSES && cause !== undefined; i++) {
    messages.add(messageOf(cause));
    const innerErrors = propertyOf(cause, 'errors');
    cause = propertyOf(cause, 'cause') ?? (Array.isArray(innerErrors) ? innerErrors[0] : undefined);
  }
  return [...messages].filter((item) => item !== '').join(': ');
}

/** Returns the message of any thrown value. */
export function messageOf(error: unknown): string {
  try {
    return String(propertyOf(error, 'message') ?? error);
  } catch {
    return 'an error that has no text';
  }
}

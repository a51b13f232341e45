import { propertyOf } from '../errors/property-of.ts';
import { framesOf } from '../errors/stack-frames.ts';
import { thrownBy } from '../errors/thrown.ts';
import type { ErrorSource } from '../function-test/tools/backend.ts';
import { isAssertion, messageOf } from '../function-test/tools/errors.ts';
import type { RaisedError } from './errors.ts';

/** Codes of errors with which Node rejects the arguments of a call. */
const BAD_ARGUMENT = /^ERR_(INVALID_(ARG|URL|HTTP_TOKEN|CHAR|PROTOCOL|THIS)|MISSING_ARGS|UNKNOWN_ENCODING)/;

/** Messages with which `fetch` reports a failed connection, as a `TypeError`. */
const NETWORK_FAILURE = /^(fetch failed|terminated)$/;

/** Whether the innermost frame of an error outside Node is in the user's own code, and not in a package. */
function isFromUserCode(error: unknown): boolean {
  const stack = propertyOf(error, 'stack');
  if (typeof stack !== 'string') return false;
  const innermost = framesOf(stack, messageOf(error)).find(({ of }) => of !== 'momus');
  return innermost?.of !== 'package';
}

/** Whether an error is a `TypeError` that does not report a failed connection. */
function isTypeError(error: unknown): boolean {
  if (propertyOf(error, 'name') !== 'TypeError' || NETWORK_FAILURE.test(messageOf(error))) return false;
  const code = propertyOf(error, 'code') ?? propertyOf(propertyOf(error, 'cause'), 'code');
  return code === undefined || BAD_ARGUMENT.test(String(code));
}

/**
 * Whether an error shows a bug in the user's code, regardless of what the system under test did. A `TypeError` from
 * a package does not count, because client libraries throw `TypeError`s when a connection breaks.
 */
export function isProgrammingError(error: unknown): boolean {
  return propertyOf(error, 'name') === 'ReferenceError' || (isTypeError(error) && isFromUserCode(error));
}

/** Whether an error is a failed assertion or a programming error. An injected fault cannot excuse either kind. */
export function isBug(error: unknown): boolean {
  return isAssertion(error) || isProgrammingError(error);
}

/** Whether the user's own code threw the error, rather than propagating an error from Node, a package or the network. */
export function isThrownByUser(error: unknown): boolean {
  const stack = propertyOf(error, 'stack');
  if (typeof stack !== 'string') return true;
  const [innermost = ''] = /^[ \t]+at .*/m.exec(stack) ?? [];
  return framesOf(innermost, '').some(({ of }) => of === 'user');
}

/** Whether an error reports a failing or full disk. */
export function isDiskError(error: unknown): boolean {
  return [error, propertyOf(error, 'cause')].some((candidate) =>
    ['EIO', 'ENOSPC', 'SQLITE_FULL', 'SQLITE_IOERR'].includes(propertyOf(candidate, 'code') as string),
  );
}

/** Returns the ledger entry for an error seen at `source`, or undefined if such errors are expected there. */
export function entryFor(error: unknown, source: ErrorSource): RaisedError | undefined {
  const entry = (kind: RaisedError['kind'], how: string, name?: RaisedError['name']) => ({
    ...thrownBy(error),
    kind,
    how,
    name,
  });
  const inTool = () => ({
    ...entry(
      'failed',
      `${isAssertion(error) ? 'an assertion failed' : 'the test has a bug'} in ${source}(...)`,
    ),
    explains: source !== 'clients' && isTypeError(error),
  });
  switch (source) {
    case 'record':
      if (isBug(error)) return inTool();
      return isTypeError(error)
        ? entry('blind-spot', 'a package threw a TypeError in record(...)', 'ignored-error')
        : undefined;
    case 'always':
    case 'clients':
      return isBug(error) ? inTool() : undefined;
    case 'ignored':
      return isThrownByUser(error) || propertyOf(error, 'name') === 'SyntaxError'
        ? entry('blind-spot', 'an error was ignored although no fault had been injected', 'ignored-error')
        : undefined;
    case 'caught':
      return isAssertion(error) && isFromUserCode(error)
        ? entry(
            'blind-spot',
            'an assertion failed, but the code caught the error, so the test did not fail',
            'caught-assertion',
          )
        : undefined;
    case 'handler':
      if (isAssertion(error))
        return entry('failed', 'an uncaughtException handler swallowed a failed assertion');
      return isBug(error)
        ? entry('blind-spot', 'an uncaughtException handler swallowed an error')
        : undefined;
    case 'process':
      return entry('crashed', 'a child process crashed');
    // The parent thread receives the error, and may expect it.
    case 'thread':
      return entry(isBug(error) ? 'crashed' : 'blind-spot', 'a worker thread crashed');
    case 'command':
      return entry(isBug(error) ? 'crashed' : 'blind-spot', 'a child process of the test crashed');
  }
}

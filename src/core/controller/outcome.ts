import type { Op } from '../../../histories/op.ts';
import { NotPlain, plainValue } from '../../../histories/plain-value.ts';
import { isRejectionKind, REJECTION_KINDS } from '../../../histories/rejections.ts';
import { UsageError } from '../errors/usage-error.ts';
import type { Completion, Invocation } from '../world/client.ts';
import { errorMessage } from './settle.ts';

/** Maximum length of a string in a value. A history has thousands of values, and is written, hashed and sent between threads. */
const MAX_STRING_LENGTH = 16_000_000;

/** Identifies an operation in error messages. */
interface Origin extends Pick<Invocation, 'f' | 'key'> {
  readonly process: number;
  readonly node: string;
}

/** Converts the value of an invocation to plain data. Throws a `UsageError` that names the operation if that is impossible. */
export function invocationValue(value: unknown, origin: Origin): unknown {
  return toPlain(value, origin, 'was called');
}

/**
 * Validates and normalizes the completion that a client returned, since users write clients. Throws a `UsageError` that
 * names the operation if the type is invalid or the value is not plain data.
 */
export function outcomeOf(completion: Completion, origin: Origin): Completion {
  const type: unknown = completion?.type;
  if (type !== 'ok' && type !== 'fail' && type !== 'info') {
    const given = typeof type === 'string' ? `with the type "${type}"` : 'without a type';
    throw new UsageError(
      `${describeOperation(origin)} ended ${given}; a client's invoke must return { type: "ok" }, "fail" or "info"`,
    );
  }
  const { value, error, rejection = null } = completion;
  if (rejection !== null && (type !== 'fail' || !isRejectionKind(rejection)))
    throw new UsageError(
      `${describeOperation(origin)} ended with the type "${type}" and the rejection "${String(rejection)}"; only "fail" can have a rejection, which must be ${REJECTION_KINDS}`,
    );
  const plain = toPlain(value, origin, 'was answered');
  // Common case: nothing to convert.
  if (Object.is(plain, value) && (error === undefined || typeof error === 'string')) return completion;
  return { ...completion, value: plain, error: error === undefined ? undefined : errorMessage(error) };
}

/** The marks with which a history records a completion, as a part of its event. */
export function marksOf({ rejection }: Pick<Completion, 'rejection'>): Pick<Op, 'marks'> | undefined {
  return rejection && { marks: { rejection } };
}

/** Converts the session token of a completion to plain data. Throws a `UsageError` if that is impossible. */
export function tokenOf({ session }: Completion, origin: Origin): unknown {
  return toPlain(session, origin, 'was answered', 'a session token that cannot be passed to another client');
}

function toPlain(
  value: unknown,
  origin: Origin,
  verb: string,
  what = 'a value that cannot be stored in a history',
): unknown {
  try {
    return plainValue(value, MAX_STRING_LENGTH);
  } catch (error) {
    if (!(error instanceof NotPlain)) throw error;
    const problem = `${describeOperation(origin)} ${verb} with ${what}: ${error.message}`;
    throw new UsageError(`${problem}; make it plain JSON data`, { cause: error });
  }
}

/** Describes an operation, for example `read of key x by process 3 at n2`. */
function describeOperation({ f, key, process, node }: Origin): string {
  return `${f}${key === undefined ? '' : ` of key ${key}`} by process ${process} at ${node}`;
}
